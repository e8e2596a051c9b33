using Compat.Brokers.Hosting;
using Compat.Coordination.Shares.Delivery;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Simulation.Nodes;

namespace Compat.Simulation;

/// <summary>Describes the cluster as it is now.</summary>
internal sealed class ClusterState(SimulationContext context)
{
    /// <summary>Where everybody stands, for whoever looks for the cause of a failure.</summary>
    public void Tell()
    {
        foreach (SimulatedBroker broker in context.Brokers)
        {
            if (broker.Ready is not { } ready)
            {
                context.Story.Tell($"node {broker.Id}", broker.IsRunning ? "has not started" : "does not run");
                continue;
            }

            context.Story.Tell($"node {broker.Id}", $"leader of the quorum {ready.Parts.Quorum.Leader}, metadata {ready.Parts.Image.Provenance}, paused {broker.IsPaused}");
            foreach (Partition partition in ready.Parts.Partitions.All.OrderBy(each => each.ToString(), StringComparer.Ordinal))
            {
                PartitionRegistration registration = partition.Registration;
                context.Story.Tell($"node {broker.Id}", $"{partition.TopicPartition} {(partition.IsLeader ? "leads" : "follows")} {registration.Leader} in {registration.LeaderEpoch}/{registration.PartitionEpoch}, "
                    + $"replicas {string.Join(',', registration.Replicas)} +{string.Join(',', registration.AddingReplicas)} -{string.Join(',', registration.RemovingReplicas)}, in sync {string.Join(',', partition.InSyncReplicas)}, {partition.Log}, epochs {string.Join(' ', partition.Log.Epochs.Select(entry => $"{entry.Epoch}@{entry.StartOffset}"))}");
            }
        }

        foreach (SharePartition partition in context.Brokers.SelectMany(broker => broker.Ready?.Parts.Sharing.Partitions.All ?? []))
        {
            context.Story.Tell("queue", $"{partition}");
        }
    }

    /// <summary>The first replica of which a part is neither committed nor aborted; null if there is none.</summary>
    /// <param name="ends">The offsets from which records do not count. By default, all count.</param>
    public string? Unstable(Dictionary<PartitionLog, long>? ends = null) => OpenLogs()
        .Where(replica => replica.Log.LastStableOffset < Math.Min(replica.Log.LogEndOffset, ends?.GetValueOrDefault(replica.Log, long.MaxValue) ?? long.MaxValue))
        .Select(replica => $"{replica.Log} of node {replica.Id} is stable up to {replica.Log.LastStableOffset}")
        .FirstOrDefault();

    /// <summary>The log end offset of each replica.</summary>
    public Dictionary<PartitionLog, long> Ends() => OpenLogs().ToDictionary(replica => replica.Log, replica => replica.Log.LogEndOffset);

    /// <summary>Why the cluster is not yet whole again; null if it is.</summary>
    public string? Unsettled()
    {
        if (context.Brokers.FirstOrDefault(broker => broker.Ready is null) is { } away)
        {
            return $"node {away.Id} is not ready";
        }

        Broker[] ready = [.. context.Brokers.Select(broker => broker.Ready!)];
        if (ready.Select(broker => broker.Parts.Image.Provenance.LastContainedOffset).Distinct().Count() > 1)
        {
            return $"metadata is applied up to {string.Join(", ", ready.Select(broker => broker.Parts.Image.Provenance.LastContainedOffset))}";
        }

        foreach (TopicImage topic in ready[0].Parts.Image.Topics.ById.Select(topic => topic.Value))
        {
            foreach (PartitionRegistration partition in topic.Partitions)
            {
                if (partition.Leader < 0 || partition.Isr.Length < partition.Replicas.Length || partition.IsReassigning
                    || partition.Replicas.Length < Math.Min(partition.TargetReplicationFactor, ready.Length))
                {
                    return $"of {topic.Name} the replicas are {string.Join(',', partition.Replicas)}, in sync {string.Join(',', partition.Isr)}, the leader {partition.Leader}, "
                        + $"added {string.Join(',', partition.AddingReplicas)}, removed {string.Join(',', partition.RemovingReplicas)}";
                }
            }
        }

        return null;
    }

    private IEnumerable<(int Id, PartitionLog Log)> OpenLogs() => context.Brokers
        .SelectMany(broker => broker.Ready?.Parts.Partitions.All.Select(partition => (broker.Id, partition.Log)) ?? [])
        .Where(replica => !replica.Log.IsClosed);
}
