using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Operations.Offsets;
using Compat.Operations.States;
using Compat.Seeding.Sources;
using Compat.Wire;

namespace Compat.Seeding.States;

/// <summary>Sets the positions of a state's groups in the topics that this start has created.</summary>
internal static class GroupPositions
{
    private const int ParallelGroups = 64;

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

    public static void LeaveOut(SavedGroup group, IEnumerable<SavedPosition> positions, string file, SeedContext context, string reason)
    {
        IEnumerable<string> names = positions.Select(position => $"{position.Topic}-{position.Partition} at {position.Offset}");
        string advice = $"Stop its members, and use compat {(group.IsShareGroup ? "share" : "consumer")}-groups --reset-offsets";
        context.LeaveOut(file, $"the positions of group {group.Id}", names, $"{reason}. {advice}");
    }

    private static async Task ApplyAsync(SavedGroup group, List<SavedPosition> positions, string file, SeedTarget target, CancellationToken cancellation)
    {
        GroupView view = GroupView.Named(group.Id, group.IsShareGroup ? GroupView.Share : GroupView.Classic) with
        {
            Offsets = positions.ConvertAll(ToOffset),
        };
        try
        {
            await GroupOffsets.StoreAsync(target.Client, view, UnknownPartitions.Retry, cancellation);
        }
        catch (KafkaException e) when (!e.Error.IsRetriable())
        {
            // The data directory has the group with members or with another type, or this broker has no share groups. A restart would not change that.
            string reason = $"it has members or another type, or the broker refuses them: {e.Message.TrimEnd('.')}";
            LeaveOut(group, positions, file, target.Context, reason);
        }
        catch (KafkaException e)
        {
            throw SeedException.At(file, 0, $"The positions of group {group.Id} cannot be set: {e.Message}", e);
        }
    }

    public static OffsetView ToOffset(SavedPosition position) =>
        new(new TopicPartition(position.Topic, position.Partition), position.Offset, Lag: null) { Metadata = position.Metadata };
}
