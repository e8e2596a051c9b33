using Compat.Replication.Metadata;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>
/// Adds replicas to partitions that were created before there were enough brokers (<see cref="PartitionRegistration.TargetReplicationFactor"/>),
/// by ordinary reassignments. A requested reassignment removes the target, so an operator's choice stands.
/// </summary>
internal static class MissingReplicas
{
    // Every partition has one replica, so this target adds none.
    private const short KeepReplicas = 1;

    /// <summary>The target of a partition whose replicas an operator has chosen.</summary>
    public static short TargetOfChoice(string topic) => topic == TopicName.ConsumerOffsets ? KeepReplicas : (short)0;

    /// <summary>A decision's records, followed by the reassignments for which brokers are available afterwards.</summary>
    public static List<MetadataRecord> AddAfter(ControllerTurn turn, List<MetadataRecord> records) =>
        MayBeIn(turn) ? [.. records, .. Add(turn.After(records))] : records;

    /// <summary>Like <see cref="AddAfter"/>, if the records elect a leader. A partition had no log to copy from while it had no leader.</summary>
    public static List<MetadataRecord> AddAfterElections(ControllerTurn turn, List<MetadataRecord> records) =>
        records.Exists(record => record.Message is PartitionChangeRecord { Leader: >= 0 }) ? AddAfter(turn, records) : records;

    /// <summary>Whether any partition may need replicas. It is cheap, because it runs whenever a broker is fenced or unfenced.</summary>
    private static bool MayBeIn(ControllerTurn turn) => turn.Image.Topics.ById.Values.Any(topic => topic.Partitions.Any(partition =>
        TargetOf(turn, topic, partition) is var target && (partition.Replicas.Length < target || (target > KeepReplicas && partition.IsReassigning))));

    private static List<MetadataRecord> Add(ControllerTurn turn)
    {
        var records = new List<MetadataRecord>();
        var added = ReplicaPlacer.UsableOf(turn.Cluster).Where(broker => broker.IsActive).ToDictionary(broker => broker, _ => 0);
        foreach ((TopicImage topic, int index, PartitionRegistration partition) in turn.Image.Topics.AllPartitions())
        {
            // Without a leader there is no log to copy from.
            if (partition.Leader != PartitionRegistration.NoLeader)
            {
                Grow(turn, topic, index, added)?.AddTo(records);
            }
        }
        return records;
    }

    /// <summary>Earlier releases created <c>__consumer_offsets</c> without a target, on the brokers that ran at that time.</summary>
    private static short TargetOf(ControllerTurn turn, TopicImage topic, PartitionRegistration partition) =>
        partition.TargetReplicationFactor == 0 && topic.Name == TopicName.ConsumerOffsets
            ? turn.Options.OffsetsTargetReplicationFactor
            : partition.TargetReplicationFactor;

    private static PartitionChange? Grow(ControllerTurn turn, TopicImage topic, int index, Dictionary<BrokerRegistration, int> added)
    {
        PartitionRegistration partition = topic.Partitions[index];
        short target = TargetOf(turn, topic, partition);
        // A broker that left before it had a copy may never return. If it does and is still needed, it is added again.
        List<int> replicas = [.. partition.Replicas.Where(replica =>
            !partition.AddingReplicas.Contains(replica) || partition.Isr.Contains(replica) || turn.Image.Cluster.IsActive(replica))];
        int present = replicas.Count;
        while (replicas.Count < target && Choose(turn.Image.Cluster, replicas, added) is { } broker)
        {
            replicas.Add(broker.Id);
            added[broker]++;
        }
        if (replicas.Count == present || !partition.RemovingReplicas.IsEmpty)
        {
            return null;
        }

        // The first replica is the preferred leader. Rotating spreads the leaderships evenly.
        replicas.Sort();
        int first = index % replicas.Count;
        return new PartitionChange(turn, topic, index)
        {
            Replicas = [.. replicas[first..], .. replicas[..first]],
            AddingReplicas = [.. replicas.Except(partition.Replicas.Except(partition.AddingReplicas))],
        };
    }

    /// <summary>Prefers a broker in a new rack, and then the one with the fewest added replicas.</summary>
    private static BrokerRegistration? Choose(ClusterImage cluster, List<int> replicas, Dictionary<BrokerRegistration, int> added) => added.Keys
        .Where(broker => !replicas.Contains(broker.Id))
        .OrderBy(broker => replicas.Exists(replica => cluster.TryGetBroker(replica, out BrokerRegistration? other) && other.Rack == broker.Rack))
        .ThenBy(broker => added[broker])
        .ThenBy(broker => broker.Id)
        .FirstOrDefault();
}
