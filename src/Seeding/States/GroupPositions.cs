using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Operations.States;
using Compat.Seeding.Sources;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Seeding.States;

/// <summary>Sets the positions of a state's groups in the topics that this start has created.</summary>
internal static class GroupPositions
{
    private const int ParallelGroups = 64;
    private const short LastWithTopicNames = 9;

    public static async Task ApplyAsync(List<SavedGroup> groups, string file, SeedTarget target, CancellationToken cancellation)
    {
        List<Task> running = [];
        foreach (SavedGroup group in groups)
        {
            if (group.Positions.FindAll(position => target.IsNew(position.Topic)) is { Count: > 0 } positions)
            {
                running.Add(ApplyAsync(group, positions, file, target, cancellation));
            }

            if (running.Count == ParallelGroups || group == groups[^1])
            {
                await Task.WhenAll(running);
                running.Clear();
            }
        }
    }

    private static async Task ApplyAsync(SavedGroup group, List<SavedPosition> positions, string file, SeedTarget target, CancellationToken cancellation)
    {
        KafkaClient client = target.Client;
        Destination coordinator = Destination.Group(group.Id);
        try
        {
            ErrorCode error = group.IsShareGroup
                ? ErrorOf(await client.SendAsync(coordinator, client.Request(ShareRequest(group.Id, positions)), ErrorOf, cancellation))
                : ErrorOf(await client.SendAsync(coordinator, client.Request(CommitRequest(group.Id, positions), maxVersion: LastWithTopicNames), ErrorOf, cancellation));
            KafkaException.ThrowIfError(error, "the coordinator refuses them");
        }
        catch (KafkaException e) when (!e.Error.IsRetriable())
        {
            // The data directory has the group with members or with another type, or this broker has no share groups. A restart would not change that.
            target.Context.Warn($"{file}: the positions of group {group.Id} are left out: {e.Message}");
        }
        catch (KafkaException e)
        {
            throw SeedException.At(file, 0, $"The positions of group {group.Id} cannot be set: {e.Message}", e);
        }
    }

    private static OffsetCommitRequest CommitRequest(string group, List<SavedPosition> positions)
    {
        var request = new OffsetCommitRequest { GroupId = group };
        foreach (IGrouping<string, SavedPosition> topic in positions.GroupBy(position => position.Topic))
        {
            request.Topics.Add(new() { Name = topic.Key });
            foreach (SavedPosition position in topic)
            {
                request.Topics[^1].Partitions.Add(new() { PartitionIndex = position.Partition, CommittedOffset = position.Offset, CommittedMetadata = position.Metadata });
            }
        }

        return request;
    }

    private static AlterShareGroupOffsetsRequest ShareRequest(string group, List<SavedPosition> positions) => OffsetRequests.AlterShareOffsets(
        group, positions.Where(position => position.Offset >= 0).Select(position => new OffsetView(new(position.Topic, position.Partition), position.Offset, Lag: null)));

    private static ErrorCode ErrorOf(OffsetCommitResponse response) =>
        response.Topics.SelectMany(topic => topic.Partitions).FirstOrDefault(partition => partition.ErrorCode != ErrorCode.None)?.ErrorCode ?? ErrorCode.None;

    private static ErrorCode ErrorOf(AlterShareGroupOffsetsResponse response) =>
        response.Responses.SelectMany(topic => topic.Partitions).FirstOrDefault(partition => partition.ErrorCode != ErrorCode.None)?.ErrorCode ?? response.ErrorCode;
}
