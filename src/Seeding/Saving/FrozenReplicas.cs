using Compat.Log.Saving;
using Compat.Replication.Metadata;
using Compat.Seeding.Sources;
using Compat.Wire;

namespace Compat.Seeding.Saving;

/// <summary>Selects the log that is saved for each partition, and notes the partitions whose records are not all there.</summary>
internal sealed class FrozenReplicas(MetadataImage image, List<FrozenLog> logs, Dictionary<int, FrozenNode> nodes)
{
    private const int MaxNames = 5;

    private readonly ILookup<TopicPartition, FrozenLog> _logs = logs.ToLookup(log => log.Partition);
    private readonly HashSet<FrozenLog> _selected = [];
    private readonly HashSet<string> _missing = [];

    /// <summary>The leader's log, or else that of the replica that would be elected. A new partition may have none.</summary>
    public FrozenLog? Select(TopicImage topic, int index)
    {
        PartitionRegistration partition = topic.Partitions[index];
        var name = new TopicPartition(topic.Name, index);
        int[] inSync = [partition.Leader, .. partition.Isr, .. partition.EligibleLeaderReplicas, .. partition.LastKnownElr];
        FrozenLog? log = FindFirst(topic, name, inSync);
        if (log is null)
        {
            if (partition.Replicas.Any(node => HasLost(node, name, partition)))
            {
                _missing.Add(name.ToString());
            }

            log = FindFirst(topic, name, partition.Replicas);
        }

        if (log is not null)
        {
            _selected.Add(log);
        }

        return log;
    }

    /// <summary>One line for each kind of missing records. Damage is known only after the selected logs have been read.</summary>
    public List<string> DescribeGaps()
    {
        List<string> lines = [];
        if (_missing.Count > 0)
        {
            lines.Add($"The records of {SeedText.List(_missing, MaxNames)} are missing: "
                + "their log directory is offline, not mounted or not in log.dirs, or their log cannot be opened.");
        }

        string[] damaged = [.. _selected.Where(log => log.IsDamaged).Select(log => log.Partition.ToString())];
        if (damaged.Length > 0)
        {
            lines.Add($"The log of {SeedText.List(damaged, MaxNames)} is damaged. The unreadable records are missing.");
        }

        string[] untrimmed = [.. _selected.Where(log => log.IsStartUnknown).Select(log => log.Partition.ToString())];
        if (untrimmed.Length > 0)
        {
            lines.Add($"The start offsets of {SeedText.List(untrimmed, MaxNames)} are unknown, so deleted records may be included: "
                + "log-start-offset-checkpoint is damaged or missing. A start of the broker writes it again.");
        }

        return lines;
    }

    private FrozenLog? FindFirst(TopicImage topic, TopicPartition name, IEnumerable<int> nodeIds)
    {
        foreach (int node in nodeIds)
        {
            // A topic of the same name may have been deleted a moment ago.
            List<FrozenLog> found =
                [.. _logs[name].Where(log => log.NodeId == node && (log.TopicId == topic.Id || log.TopicId == Uuid.Zero))];
            if (found.Count > 0)
            {
                // Of two logs in different directories, a start uses the one that the metadata names.
                Uuid assigned = topic.Partitions[name.Partition].DirectoryOf(node);
                return found.Find(log => log.DirectoryId == assigned) ?? found[0];
            }
        }

        return null;
    }

    /// <summary>Whether a node that shows no log of a partition may have had one.</summary>
    private bool HasLost(int nodeId, TopicPartition name, PartitionRegistration partition)
    {
        if (!nodes.TryGetValue(nodeId, out FrozenNode? node) || node.WithRecords.Contains(name))
        {
            return true;
        }

        Uuid assigned = partition.DirectoryOf(nodeId);
        if (assigned == DirectoryIds.Lost || !DirectoryIds.IsReserved(assigned))
        {
            return !node.Directories.Contains(assigned);
        }

        // The controller does not know the log's directory yet, so it may be any that was not read.
        return node.HasOfflineDirectory
            || (image.Cluster.Brokers.TryGetValue(nodeId, out BrokerRegistration? broker)
                && !node.Directories.IsSupersetOf(broker.Directories));
    }
}
