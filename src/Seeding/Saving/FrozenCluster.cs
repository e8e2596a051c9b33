using Compat.Brokers.Hosting;
using Compat.Log;
using Compat.Log.Saving;
using Compat.Log.States;
using Compat.Replication.Metadata;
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
    private readonly Dictionary<string, FrozenLog> _replicas = [];
    private readonly List<FrozenLog> _used = [];

    internal FrozenCluster(MetadataImage image, List<FrozenLog> logs)
    {
        (_image, _logs) = (image, logs);
        foreach (FrozenLog log in logs)
        {
            // A topic of the same name may have been deleted a moment ago.
            if (image.Topics.TryGet(log.Partition.Topic, out TopicImage? topic) && (log.TopicId == topic.Id || log.TopicId == Uuid.Zero))
            {
                _replicas[$"{log.Partition}/{log.NodeId}"] = log;
            }
        }
    }

    /// <summary>One line for each thing that the state lacks.</summary>
    public List<string> Warnings { get; } = [];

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

        var cluster = new FrozenCluster(image, logs);
        foreach (LogDirectory directory in hosts.SelectMany(host => host.Logs.Directories).Where(directory => !directory.IsOnline))
        {
            cluster.Warnings.Add($"The log directory {directory.Path} is offline. Records that have no other replica are missing.");
        }

        return cluster;
    }

    /// <summary>Reads all logs once and describes the state. Its segments can be read until this is disposed.</summary>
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
        LogsOf(TopicName.TransactionState).ForEach(coordinators.ReadTransactions);
        LogsOf(TopicName.ConsumerOffsets).ForEach(coordinators.ReadOffsets);
        LogsOf(TopicName.ShareGroupState).ForEach(coordinators.ReadShares);
        coordinators.AddGroups();
        DescribeAccess(state, withPasswords);
        CopySettings(ConfigResource.BrokerDefault, state.ClusterSettings);
        state.ClusterSettings.Remove(MinInsyncReplicas);
        foreach (FrozenLog log in _used.Where(log => log.IsDamaged))
        {
            Warnings.Add($"The log of {log.Partition} is damaged. The unreadable records are missing.");
        }

        return state;
    }

    /// <inheritdoc/>
    public void Dispose() => _logs.ForEach(log => log.Dispose());

    internal static MetadataImage Newer(MetadataImage one, MetadataImage other) =>
        other.Provenance.LastContainedOffset > one.Provenance.LastContainedOffset ? other : one;

    /// <summary>Refuses a cluster with nodes in other processes, whose logs cannot be frozen at the same moment.</summary>
    internal static void DemandWhole(MetadataImage image, HashSet<int> nodeIds)
    {
        foreach (int id in image.Cluster.Brokers.Keys.Concat(image.Cluster.Controllers.Keys))
        {
            if (!nodeIds.Contains(id))
            {
                throw new IOException($"The cluster's node {id} is not part of this process, and save and restore need all nodes in one. compat pull copies topics from any cluster.");
            }
        }
    }

    private SavedTopic Describe(TopicImage topic, CancellationToken cancellation)
    {
        PartitionRegistration first = topic.Partitions[0];
        var saved = new SavedTopic(topic.Name, Math.Max(1, first.Replicas.Length - first.RemovingReplicas.Length));
        CopySettings(ConfigResource.Topic(topic.Name), saved.Settings);
        for (int index = 0; index < topic.Partitions.Length; index++)
        {
            saved.Partitions.Add(LogOf(topic, index)?.Describe(cancellation) ?? new SavedPartition());
        }

        return saved;
    }

    private List<FrozenLog> LogsOf(string name) =>
        _image.Topics.TryGet(name, out TopicImage? topic) ? [.. Enumerable.Range(0, topic.Partitions.Length).Select(index => LogOf(topic, index)).OfType<FrozenLog>()] : [];

    /// <summary>The leader's log, or else that of the replica that would be elected. A partition that was just created may have none.</summary>
    private FrozenLog? LogOf(TopicImage topic, int index)
    {
        PartitionRegistration partition = topic.Partitions[index];
        foreach (int node in (int[])[partition.Leader, .. partition.Isr, .. partition.EligibleLeaderReplicas, .. partition.LastKnownElr, .. partition.Replicas])
        {
            if (_replicas.TryGetValue($"{new TopicPartition(topic.Name, index)}/{node}", out FrozenLog? log))
            {
                _used.Add(log);
                return log;
            }
        }

        return null;
    }

    private void CopySettings(ConfigResource resource, Dictionary<string, string> settings)
    {
        foreach ((string name, string value) in _image.Configs.Of(resource))
        {
            settings[name] = value;
        }
    }

    private void DescribeAccess(SavedState state, bool withPasswords)
    {
        foreach (MetadataRecord record in _image.Retained.ByKey.Values)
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
