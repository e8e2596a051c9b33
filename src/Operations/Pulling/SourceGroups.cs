using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Operations.States;
using Compat.Wire;

namespace Compat.Operations.Pulling;

/// <summary>Copies the positions that consumer groups and share groups have in the topics of a state.</summary>
internal sealed class SourceGroups(PullContext context, KafkaClient client, SavedState state)
{
    public const string OffsetsTopic = "__consumer_offsets";

    private const int MaxGroupsAtOnce = 32;

    private readonly Dictionary<string, SavedTopic> _topics = state.Topics.ToDictionary(topic => topic.Name);

    public async Task ReadAsync(IReadOnlyList<string> ids)
    {
        if (ids.Count == 0)
        {
            return;
        }

        List<TopicMetadata> described = await client.DescribeTopicsAsync([OffsetsTopic], context.Cancellation);
        ErrorCode offsetsTopic = described is [var topic] ? topic.Error : ErrorCode.UnknownTopicOrPartition;
        foreach (string[] chunk in ids.Distinct().Chunk(MaxGroupsAtOnce))
        {
            foreach (SavedGroup group in await Task.WhenAll(chunk.Select(id => FindAsync(id, offsetsTopic))))
            {
                if (group.Positions.Count > 0)
                {
                    state.Groups.Add(group);
                }
                else
                {
                    context.Warn($"group {group.Id} has no position in these topics");
                }
            }
        }
    }

    /// <summary>Moves each position into its slice. A client would otherwise reset it, and by default skip to the end.</summary>
    /// <returns>The lines for the summary.</returns>
    public List<string> MovePositions()
    {
        List<string> notes = [];
        foreach (SavedGroup group in state.Groups)
        {
            int moved = 0;
            for (int i = 0; i < group.Positions.Count; i++)
            {
                SavedPosition position = group.Positions[i];
                SavedPartition partition = _topics[position.Topic].Partitions[position.Partition];
                long offset = Math.Clamp(position.Offset, partition.Start, partition.End);
                group.Positions[i] = new SavedPosition(position.Topic, position.Partition, offset);
                moved += offset == position.Offset ? 0 : 1;
            }

            if (moved > 0)
            {
                notes.Add($"{moved} position(s) of group {group.Id} were outside the copied offsets, and moved to the nearest one.");
            }
        }

        return notes;
    }

    private async Task<SavedGroup> FindAsync(string id, ErrorCode offsetsTopic)
    {
        // FindCoordinator would create the topic. A user who may not see it asks each broker instead, which creates nothing.
        Destination[] candidates = offsetsTopic switch
        {
            ErrorCode.None => [Destination.Group(id)],
            ErrorCode.UnknownTopicOrPartition => [],
            _ => [.. client.Metadata.Brokers.Keys.Select(broker => new Destination.Broker(broker))],
        };
        foreach (Destination broker in candidates)
        {
            SavedGroup? group = await AskAsync(broker, id, isShareGroup: false) ?? await AskAsync(broker, id, isShareGroup: true);
            if (group is not null)
            {
                return group;
            }
        }

        return new SavedGroup(id);
    }

    /// <summary>Null if the broker has no offsets for such a group.</summary>
    private async Task<SavedGroup?> AskAsync(Destination broker, string id, bool isShareGroup)
    {
        Dictionary<TopicPartition, long> offsets;
        try
        {
            offsets = isShareGroup
                ? await client.ShareStartOffsetsAsync(id, broker, context.Cancellation)
                : await client.CommittedOffsetsAsync(id, broker, context.Cancellation);
        }
        catch (KafkaException e) when (e.Error is ErrorCode.NotCoordinator or ErrorCode.GroupIdNotFound)
        {
            return null;
        }
        catch (KafkaException e) when (isShareGroup && e.Error == ErrorCode.UnsupportedVersion)
        {
            return null;
        }

        var group = new SavedGroup(id, isShareGroup);
        foreach ((TopicPartition partition, long offset) in offsets)
        {
            if (offset >= 0 && partition.Partition < _topics.GetValueOrDefault(partition.Topic)?.Partitions.Count)
            {
                group.Positions.Add(new SavedPosition(partition.Topic, partition.Partition, offset));
            }
        }

        return offsets.Count > 0 ? group : null;
    }
}
