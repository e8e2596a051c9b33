using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Log;
using Compat.Log.Saving;
using Compat.Operations.States;
using Compat.Replication.Metadata;
using Compat.Seeding.Declarations;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Seeding.Saving;

/// <summary>The metadata and the logs of a whole cluster at one moment, as a kill at that moment would leave them.</summary>
public sealed class FrozenCluster : IDisposable
{
    /// <summary>The one cluster setting that a state leaves out. The first start sets it to suit the number of brokers.</summary>
    internal const string MinInsyncReplicas = "min.insync.replicas";

    private readonly MetadataImage _image;
    private readonly List<FrozenLog> _logs;
    private readonly FrozenReplicas _replicas;

    internal FrozenCluster(MetadataImage image, List<FrozenLog> logs, Dictionary<int, FrozenNode> nodes)
    {
        _image = image;
        _logs = logs;
        _replicas = new FrozenReplicas(image, logs, nodes);
        Nodes = nodes.Count;
    }

    internal MetadataImage Image => _image;

    /// <summary>The settings of the first broker, whose topic defaults the state keeps; null to keep none.</summary>
    internal BrokerConfig? Config { get; set; }

    /// <summary>The number of nodes.</summary>
    internal int Nodes { get; }

    /// <summary>All replicas of all topics.</summary>
    internal IEnumerable<FrozenLog> TopicLogs => _logs.Where(log => HasTopic(log.Partition.Topic));

    /// <summary>Topics that the state leaves out.</summary>
    internal HashSet<string> SkippedTopics { get; } = [];

    /// <summary>Freezes running brokers. Their writes wait only while the lengths of the segments are noted.</summary>
    /// <exception cref="IOException">The cluster has other nodes, or a broker is stopping.</exception>
    public static FrozenCluster Of(IReadOnlyList<Broker> brokers)
    {
        SeedHost[] hosts = [.. brokers.Select(broker => new SeedHost(broker))];
        MetadataImage image = hosts[0].Metadata.Image;
        DemandWhole(image, [.. hosts.Select(host => host.NodeId)]);
        List<FrozenLog> logs = LogManager.Freeze(Array.ConvertAll(hosts, host => host.Logs), () =>
        {
            foreach (SeedHost host in hosts)
            {
                image = Newer(image, host.Metadata.Image);
            }
        });

        return new FrozenCluster(image, logs, hosts.ToDictionary(host => host.NodeId, host => NodeOf(host.Logs)))
        {
            Config = brokers[0].Config,
        };
    }

    /// <summary>
    /// Reads all logs once and describes the readable state. <see cref="FindGaps"/> then tells what it lacks. Its segments can be read
    /// until this is disposed.
    /// </summary>
    /// <exception cref="IOException">A log cannot be read.</exception>
    public SavedState Describe(bool withPasswords, CancellationToken cancellation)
    {
        var state = new SavedState();
        foreach (TopicImage topic in _image.Topics.ById.Values.OrderBy(topic => topic.Name, StringComparer.Ordinal))
        {
            if (!topic.IsInternal && !SkippedTopics.Contains(topic.Name))
            {
                state.Topics.Add(Describe(topic, cancellation));
            }
        }

        var coordinators = new CoordinatorState(state, _image);
        FrozenLog? metadata = _logs.Find(log => log.Partition.Topic == TopicName.ClusterMetadata);
        LogsOf(TopicName.TransactionState).ForEach(log => coordinators.ReadTransactions(log, FindLog, metadata?.Batches() ?? []));
        LogsOf(TopicName.ConsumerOffsets).ForEach(coordinators.ReadOffsets);
        LogsOf(TopicName.ShareGroupState).ForEach(coordinators.ReadShares);
        coordinators.AddGroups();
        DescribeAccess(state, withPasswords);
        CopySettings(ConfigResource.BrokerDefault, state.ClusterSettings);
        state.ClusterSettings.Remove(MinInsyncReplicas);
        state.TopicDefaults = Config is null ? null : TopicDefaults.ToSave(Config, _image);
        return state;
    }

    /// <summary>
    /// One line for each kind of missing records. It knows of damaged logs only after <see cref="Describe(bool, CancellationToken)"/>.
    /// </summary>
    public List<string> FindGaps()
    {
        foreach (string topic in _image.Topics.ByName.Keys.Where(topic => !SkippedTopics.Contains(topic)))
        {
            _ = LogsOf(topic);
        }

        return _replicas.DescribeGaps();
    }

    /// <inheritdoc/>
    public void Dispose() => _logs.ForEach(log => log.Dispose());

    /// <summary>The number of partitions of each topic that is not internal.</summary>
    internal Dictionary<string, int> CountPartitions() =>
        _image.Topics.ById.Values.Where(topic => !topic.IsInternal).ToDictionary(topic => topic.Name, topic => topic.Partitions.Length);

    internal bool HasTopic(string name) => _image.Topics.ByName.ContainsKey(name);

    /// <summary>Refuses a state for which <see cref="FindGaps"/> has a line.</summary>
    internal void DemandComplete()
    {
        if (FindGaps() is { Count: > 0 } gaps)
        {
            throw new IOException(
                $"{string.Join(' ', gaps)} Repair that, or give save or restore --allow-incomplete to do without these records.");
        }
    }

    internal static MetadataImage Newer(MetadataImage one, MetadataImage other) =>
        other.Provenance.LastContainedOffset > one.Provenance.LastContainedOffset ? other : one;

    /// <summary>Refuses a cluster with nodes in other processes, whose logs cannot be frozen at the same moment.</summary>
    internal static void DemandWhole(MetadataImage image, HashSet<int> nodeIds)
    {
        foreach (int id in image.Cluster.Brokers.Keys.Concat(image.Cluster.Controllers.Keys))
        {
            if (!nodeIds.Contains(id))
            {
                throw new IOException($"The cluster's node {id} is not part of this process, so its files are not the whole state. Start the cluster, and give a broker's address with -b.");
            }
        }
    }

    private static FrozenNode NodeOf(LogManager logs)
    {
        var node = new FrozenNode { HasOfflineDirectory = logs.Directories.Any(directory => !directory.IsOnline) };
        node.Directories.UnionWith(logs.Directories.Where(directory => directory.IsOnline).Select(directory => directory.DirectoryId));
        node.WithRecords.UnionWith(logs.Unopened);
        return node;
    }

    private static SavedPartition Describe(FrozenLog log, CancellationToken cancellation)
    {
        var saved = new SavedPartition { Start = log.StartOffset, End = log.StartOffset };
        foreach (BatchRun run in log.FindRuns(cancellation))
        {
            saved.Segments.Add(new SavedSegment(run.BaseOffset, run.Length, run.Read));
            saved.End = run.NextOffset;
        }

        return saved;
    }

    private SavedTopic Describe(TopicImage topic, CancellationToken cancellation)
    {
        PartitionRegistration first = topic.Partitions[0];
        var saved = new SavedTopic(topic.Name, Math.Max(1, first.Replicas.Length - first.RemovingReplicas.Length));
        CopySettings(ConfigResource.Topic(topic.Name), saved.Settings);
        for (int index = 0; index < topic.Partitions.Length; index++)
        {
            FrozenLog? log = _replicas.Select(topic, index);
            saved.Partitions.Add(log is null ? new SavedPartition() : Describe(log, cancellation));
        }

        return saved;
    }

    internal List<FrozenLog> LogsOf(string name) => _image.Topics.TryGet(name, out TopicImage? topic)
        ? [.. Enumerable.Range(0, topic.Partitions.Length).Select(index => _replicas.Select(topic, index)).OfType<FrozenLog>()]
        : [];

    private FrozenLog? FindLog(TopicPartition partition) =>
        _image.Topics.TryGet(partition.Topic, out TopicImage? topic) && partition.Partition < topic.Partitions.Length
            ? _replicas.Select(topic, partition.Partition)
            : null;

    private void CopySettings(ConfigResource resource, Dictionary<string, string> settings)
    {
        foreach ((string name, string value) in _image.Configs.Of(resource))
        {
            settings[name] = value;
        }
    }

    private void DescribeAccess(SavedState state, bool withPasswords)
    {
        foreach (MetadataRecord record in _image.Retained.All)
        {
            switch (record.Message)
            {
                case AccessControlEntryRecord acl:
                    state.Acls.Add(new SavedAcl(acl.ResourceType, acl.ResourceName, acl.PatternType, acl.Principal, acl.Host, acl.Operation, acl.PermissionType));
                    break;
                case ClientQuotaRecord quota:
                    state.Quotas.Add(new SavedQuota(quota.Key, quota.Value));
                    quota.Entity.ForEach(part => state.Quotas[^1].Entity[part.EntityType] = part.EntityName);
                    break;
                case UserScramCredentialRecord user when withPasswords:
                    state.Credentials.Add(new SavedCredential(user.Name, user.Mechanism, user.Iterations, user.Salt.ToArray(), user.StoredKey.ToArray(), user.ServerKey.ToArray()));
                    break;
            }
        }
    }
}
