using Compat.Client.Peers;
using Compat.Replication.Controller;
using Compat.Wire.Messages;

namespace Compat.Brokers.Hosting;

/// <summary>
/// Returns the leaderships to brokers that have started. The first broker that returns would otherwise lead every
/// partition until the controller's periodic check.
/// </summary>
internal static class PreferredLeaders
{
    private const sbyte PreferredElection = 0;
    private const int ElectionTimeoutMs = 5_000;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>Whether auto.leader.rebalance.enable is on.</summary>
    public static bool AreAutomatic(Broker broker) =>
        new ControllerOptions(broker.Config.Read) { NodeId = broker.Parts.NodeId, ClusterId = broker.ClusterId }.LeaderBalanceInterval is not null;

    /// <summary>Elects each preferred replica once it is in sync, and waits until all brokers know that.</summary>
    /// <returns>A warning if the time was up first; otherwise null.</returns>
    public static async Task<string?> ElectAsync(IReadOnlyList<Broker> brokers, TimeSpan limit, TimeProvider time, CancellationToken cancellation)
    {
        HashSet<int> ids = [.. brokers.Select(broker => broker.Parts.NodeId)];
        long start = time.GetTimestamp();
        while (brokers.SelectMany(broker => FindMisplaced(broker, ids)).FirstOrDefault() is { } partition)
        {
            if (time.GetElapsedTime(start) >= limit)
            {
                return $"{partition} does not have its preferred leader after {limit.TotalSeconds:0} s. Check that its first replica is in sync.";
            }

            if (brokers.FirstOrDefault(broker => broker.Parts.Controller.IsActive) is { } active)
            {
                var request = new ElectLeadersRequest { ElectionType = PreferredElection, TopicPartitions = null, TimeoutMs = ElectionTimeoutMs };
                await active.Parts.Controller.HandleAsync(request, cancellation: cancellation);
            }

            await Task.Delay(Pause, time, cancellation);
        }

        return null;
    }

    /// <summary>Elects a broker wherever it is the preferred replica and in sync. If no controller answers, the periodic check does that later.</summary>
    public static async Task ReclaimAsync(BrokerParts parts, CancellationToken cancellation)
    {
        List<ElectLeadersRequest.TopicPartitionsData> topics =
        [
            .. from each in parts.Image.Topics.AllPartitions()
               where each.Partition.Replicas[0] == parts.NodeId && each.Partition.Leader != parts.NodeId && each.Partition.Isr.Contains(parts.NodeId)
               group each.Index by each.Topic.Name into topic
               select new ElectLeadersRequest.TopicPartitionsData { Topic = topic.Key, Partitions = [.. topic] },
        ];
        if (topics.Count == 0)
        {
            return;
        }

        var request = new ElectLeadersRequest { ElectionType = PreferredElection, TopicPartitions = topics, TimeoutMs = ElectionTimeoutMs };
        using PeerResult<ElectLeadersResponse> answer =
            await parts.Metadata.Channel.SendAsync(PeerRequest.Of(request, TimeSpan.FromMilliseconds(ElectionTimeoutMs)), cancellation);
    }

    private static IEnumerable<string> FindMisplaced(Broker broker, HashSet<int> running) =>
        from topic in broker.Parts.Image.Topics.ById.Values
        from index in Enumerable.Range(0, topic.Partitions.Length)
        let preferred = topic.Partitions[index].Replicas[0]
        where topic.Partitions[index].Leader != preferred && running.Contains(preferred)
        select $"{topic.Name}-{index}";
}
