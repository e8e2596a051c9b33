using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Wire.Messages.CountBacklogsRequest;
using static Compat.Wire.Messages.CountBacklogsResponse;

namespace Compat.Brokers.Views;

/// <content>Lag as the number of records that can be read. Metrics and Kafka's tools subtract offsets instead.</content>
public sealed partial class BrokerView
{
    private const int MaxPositionsPerRequest = 5000;

    /// <summary>Asks the leaders. A position is absent from the result if neither its leader nor a local replica knows it.</summary>
    public async Task<Dictionary<BacklogPosition, Backlog>> CountBacklogsAsync(IEnumerable<BacklogPosition> positions)
    {
        TopicsImage topics = _metadata.Image.Topics;
        List<BacklogPosition> asked = [];
        List<Task<List<Backlog>>> answers = [];
        foreach (var leader in positions.GroupBy(position => topics.Partition(PartitionOf(position))?.Leader ?? -1))
        {
            foreach (BacklogPosition[] chunk in leader.Chunk(MaxPositionsPerRequest))
            {
                asked.AddRange(chunk);
                answers.Add(AskLeaderAsync(leader.Key, [.. chunk]));
            }
        }

        List<Backlog> backlogs = [.. (await Task.WhenAll(answers)).SelectMany(answer => answer)];
        Dictionary<BacklogPosition, Backlog> known = [];
        for (int index = 0; index < asked.Count; index++)
        {
            if (backlogs[index].End >= 0)
            {
                known[asked[index]] = backlogs[index];
            }
        }

        return known;
    }

    /// <summary>It reads files, so it leaves the caller's thread.</summary>
    internal Task<List<Backlog>> CountLocalBacklogsAsync(List<BacklogPosition> positions) =>
        Task.Run(() => positions.ConvertAll(new BacklogCounter(_partitions).Count));

    private static TopicPartition PartitionOf(BacklogPosition position) => new(position.Topic, position.Partition);

    private async Task<List<Backlog>> AskLeaderAsync(int leader, List<BacklogPosition> positions)
    {
        if (leader < 0 || leader == _local.NodeId)
        {
            return await CountLocalBacklogsAsync(positions);
        }

        using PeerResult<CountBacklogsResponse> answer = await _brokers.CountBacklogsAsync(leader, positions, LeaderTimeout);
        if (answer.IsAnswered && answer.Response.Backlogs.Count == positions.Count)
        {
            return answer.Response.Backlogs;
        }

        if (!answer.IsAnswered && answer.Failure != PeerFailure.UnsupportedVersion)
        {
            return await CountLocalBacklogsAsync(positions);
        }

        // Apache Kafka and earlier releases tell only offsets.
        PartitionEnds ends = await FindEndsAsync(positions.Select(PartitionOf), prefersLeaders: true);
        return positions.ConvertAll(position =>
        {
            long offsets = ends.LagOf(PartitionOf(position), position.Offset) ?? 0;
            return new Backlog { End = ends.EndOf(PartitionOf(position)) ?? -1, Records = offsets, IsEstimate = offsets > 0 };
        });
    }
}
