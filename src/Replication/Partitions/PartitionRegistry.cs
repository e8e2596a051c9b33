using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Compat.Log;
using Compat.Log.Checkpoints;
using Compat.Log.Configuration;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Partitions;

/// <summary>
/// This broker's replicas, kept consistent with the metadata: it creates and deletes logs, and applies settings and roles. A
/// lookup takes no lock and allocates nothing.
/// </summary>
/// <remarks>
/// The broker leads nothing before its own registration is in the image, because until then the leader epochs belong to its previous process.
/// </remarks>
/// <param name="options">The broker's identity and settings.</param>
/// <param name="logs">The logs; loaded with the first image.</param>
/// <param name="configOf">The settings of a topic's logs in an image; called from several threads at the start.</param>
/// <param name="isrChanges">Sends leaders' ISR changes to the controller.</param>
/// <param name="time">For waits.</param>
/// <param name="logger">Logs failures.</param>
public sealed partial class PartitionRegistry(
    PartitionRegistryOptions options,
    LogManager logs,
    Func<MetadataImage, string, LogConfig> configOf,
    IIsrChanges isrChanges,
    TimeProvider time,
    ILogger<PartitionRegistry> logger) : IMetadataPublisher, IDisposable
{
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<string, TopicPartitions> _byName = new();
    private readonly ConcurrentDictionary<Uuid, TopicPartitions> _byId = new();
    private readonly List<IPartitionListener> _listeners = [];
    private readonly PartitionEnvironment _environment = new(options, isrChanges, time);

    // Makes the removal of a partition and the retirement of its counts one step. Unlike _gate, it is never held during disk access.
    private readonly Lock _countersGate = new();
    private bool _isLoaded;
    private bool _isRegistered;
    private int _count;

    /// <summary>Number of partitions.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>The summed counters of removed partitions.</summary>
    public PartitionCounters Retired { get; } = new();

    /// <summary>All partitions, in no particular order.</summary>
    public IEnumerable<Partition> All => _byId.Values.SelectMany(topic => topic.All);

    /// <summary>Sums the counters. A topic's sum includes its removed replicas, and the total includes deleted topics, so neither decreases.</summary>
    public (PartitionCounters Total, Dictionary<string, PartitionCounters> ByTopic) SumCounters()
    {
        PartitionCounters total = new();
        Dictionary<string, PartitionCounters> byTopic = [];
        lock (_countersGate)
        {
            total.Add(Retired);
            foreach ((string name, TopicPartitions topic) in _byName)
            {
                PartitionCounters sum = new();
                foreach (Partition partition in topic.All)
                {
                    sum.Add(partition.Counters);
                }
                total.Add(sum);
                sum.Add(topic.Retired);
                byTopic[name] = sum;
            }
        }
        return (total, byTopic);
    }

    /// <summary>Adds a listener; before the quorum is started.</summary>
    public void AddListener(IPartitionListener listener) => _listeners.Add(listener);

    /// <summary>Finds a partition by its topic's name.</summary>
    public bool TryGet(TopicPartition partition, [NotNullWhen(true)] out Partition? found) =>
        TryGet(partition.Topic, partition.Partition, out found);

    /// <summary>Finds a partition by its topic's name.</summary>
    public bool TryGet(string topic, int partition, [NotNullWhen(true)] out Partition? found)
    {
        found = _byName.TryGetValue(topic, out TopicPartitions? partitions) ? partitions.Get(partition) : null;
        return found is not null;
    }

    /// <summary>Finds a partition by its topic's id.</summary>
    public bool TryGet(Uuid topicId, int partition, [NotNullWhen(true)] out Partition? found)
    {
        found = _byId.TryGetValue(topicId, out TopicPartitions? partitions) ? partitions.Get(partition) : null;
        return found is not null;
    }

    /// <summary>
    /// Records that a client's batch was refused before it reached a partition, so that its producer's later batches do not overtake its
    /// retry. The topic is null if its id is unknown.
    /// </summary>
    public void NoteRefused(string? topic, int partition, ReadOnlySpan<byte> batch, ErrorCode reason) =>
        _environment.Refused.Note(new TopicPartition(topic ?? RefusedBatches.UnknownTopic, partition), batch, reason);

    /// <inheritdoc/>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        lock (_gate)
        {
            _latest = image;
            ApplyLocked(delta, image);
        }
    }

    private void ApplyLocked(MetadataDelta delta, MetadataImage image)
    {
        Load(delta, image);
        bool haveBrokersChanged = !ReferenceEquals(_environment.Cluster, image.Cluster);
        _environment.Cluster = image.Cluster;
        if (!_isRegistered && IsRegistered(image.Cluster))
        {
            _isRegistered = true;
            LogOpenFailures();
            FollowOtherLeaders(image);
        }
        // Settings come before ISR changes, because the high watermark depends on both min.insync.replicas and the ISR.
        foreach (ConfigResource resource in delta.Configs?.Changed ?? [])
        {
            ApplyConfig(resource, image);
        }
        if (delta.Before.Configs.HasDurableTopic != image.Configs.HasDurableTopic)
        {
            // The internal topics are durable while any other topic is, even one without a replica here.
            foreach (string name in TopicName.Internal)
            {
                ApplyConfig(ConfigResource.Topic(name), image);
            }
        }
        // Deletions come first, because a recreated topic needs its log's name.
        foreach (TopicImage topic in delta.Topics?.Deleted ?? [])
        {
            Delete(topic);
        }
        foreach (TopicDelta topic in delta.Topics?.Changed ?? [])
        {
            ApplyTopic(topic, image);
        }
        if (haveBrokersChanged)
        {
            // Writes and deletions also wait for live followers outside the ISR. Fencing those changes no partition.
            foreach (Partition partition in All.Where(each => each.IsLeader))
            {
                partition.AdvanceHighWatermark();
            }
        }
        _listeners.ForEach(listener => listener.OnImageApplied(image));
    }

    private bool IsRegistered(ClusterImage cluster) =>
        cluster.TryGetBroker(options.BrokerId, out BrokerRegistration? self) && self.IncarnationId == options.IncarnationId;

    /// <summary>Resumes following the partitions that other brokers lead. Those that the previous process led get a leader in a new epoch.</summary>
    private void FollowOtherLeaders(MetadataImage image)
    {
        foreach (Partition partition in All)
        {
            if (image.Topics.TryGet(partition.TopicId, out TopicImage? topic)
                && topic.Partition(partition.TopicPartition.Partition) is { } registration
                && registration.Leader != options.BrokerId)
            {
                ApplyRegistration(partition, registration);
            }
        }
    }

    private void Load(MetadataDelta delta, MetadataImage image)
    {
        if (_isLoaded)
        {
            return;
        }
        ThrowIfRemote(image);
        _isLoaded = true;
        HashSet<Uuid> deleted = image.DeletedTopicIds.ToSet();
        logs.HasOtherReplicas = name => MayHaveOtherReplicas(name, image);
        logs.FindDamagedTopicId = (name, stored) =>
            image.Topics.TryGet(name.Topic, out TopicImage? topic) && stored != topic.Id && stored != Uuid.Zero && !IsDeleted(stored)
            && PartitionMetadataFile.DifferInOneByte(stored, topic.Id) ? topic.Id : null;
        logs.LoadLogs(found => IsOurs(found, image) ? configOf(image, found.TopicPartition.Topic) : null, OnlyCopies(image), IsDeleted);

        // A restore can bring a deleted topic back under its id.
        bool IsDeleted(Uuid id) => delta.Topics?.HasRemoved(id) == true || (deleted.Contains(id) && !image.Topics.TryGet(id, out _));
    }

    private static bool MayHaveOtherReplicas(TopicPartition name, MetadataImage image) =>
        !image.Topics.TryGet(name.Topic, out TopicImage? topic) || topic.Partition(name.Partition)?.Replicas.Length != 1;

    /// <summary>The log directories with records that no other broker can lead, each with one of the partitions.</summary>
    private Dictionary<Uuid, TopicPartition> OnlyCopies(MetadataImage image)
    {
        var directories = new Dictionary<Uuid, TopicPartition>();
        foreach ((TopicImage topic, int index, PartitionRegistration partition) in image.Topics.AllPartitions())
        {
            if (partition.Replicas.Contains(options.BrokerId) && !IsLedElsewhere(partition) && !HasOtherCandidate(partition)
                && partition.DirectoryOf(options.BrokerId) is var directory && !DirectoryIds.IsReserved(directory))
            {
                directories.TryAdd(directory, new TopicPartition(topic.Name, index));
            }
        }
        return directories;
    }

    private bool IsLedElsewhere(PartitionRegistration partition) =>
        partition.Leader != PartitionRegistration.NoLeader && partition.Leader != options.BrokerId;

    // Without its remote part, such a log would lose its leader epochs and delete records that were never uploaded. Kafka also
    // refuses to start if its remote storage is off.
    private void ThrowIfRemote(MetadataImage image)
    {
        string[] remote =
        [
            .. image.Configs.ByResource
                .Where(entry => entry.Key.Type == ConfigResourceType.Topic && TopicConfigs.WantRemoteStorage(entry.Value))
                .Select(entry => entry.Key.Name)
                .Where(name => image.Topics.TryGet(name, out TopicImage? topic) && topic.Partitions.Any(partition => partition.Replicas.Contains(options.BrokerId)))
                .Order(StringComparer.Ordinal),
        ];
        if (remote.Length > 0)
        {
            throw new LogDirectoryException(
                $"There is no remote storage here, and records of these topics are in it (remote.storage.enable=true): {string.Join(", ", remote)}. No log was opened. "
                + "Let Apache Kafka have this directory again, and first delete these topics there, or set remote.storage.enable=false and remote.log.delete.on.disable=true.");
        }
    }

    private bool IsOurs(FoundLog found, MetadataImage image)
    {
        if (!image.Topics.TryGet(found.TopicPartition.Topic, out TopicImage? topic))
        {
            return false;
        }

        if (found.TopicId != Uuid.Zero && found.TopicId != topic.Id)
        {
            return false;
        }

        if (topic.Partition(found.TopicPartition.Partition) is not { } partition || !partition.Replicas.Contains(options.BrokerId))
        {
            return false;
        }

        if (found.LeaderEpochWithoutId is { } epoch && image.FirstLeaderEpochs.IsOfDeleted(topic.Name, epoch, partition.LeaderEpoch))
        {
            return false;
        }

        if (found.DirectoryId == Uuid.Zero)
        {
            return true;
        }

        Uuid assigned = partition.DirectoryOf(options.BrokerId);
        return DirectoryIds.IsReserved(assigned) || assigned == found.DirectoryId;
    }

    private void ApplyTopic(TopicDelta delta, MetadataImage image)
    {
        LogConfig? config = null;
        foreach ((int index, PartitionRegistration registration) in delta.ChangedPartitions)
        {
            if (registration.Replicas.Contains(options.BrokerId))
            {
                config ??= configOf(image, delta.Name);
                ApplyRegistration(new TopicPartition(delta.Name, index), delta.Id, registration, config);
            }
            else if (TryGet(delta.Id, index, out Partition? partition))
            {
                Remove(partition);
            }
        }
    }

    private void ApplyRegistration(TopicPartition name, Uuid topicId, PartitionRegistration registration, LogConfig config)
    {
        if (!TryGet(topicId, name.Partition, out Partition? partition))
        {
            partition = Add(name, topicId, registration, config);
        }
        if (partition is not null && _isRegistered)
        {
            ApplyRegistration(partition, registration);
        }
    }

    private void ApplyRegistration(Partition found, PartitionRegistration registration)
    {
        if (ReplaceIfLeftOver(found, registration) is not { } partition)
        {
            return;
        }
        bool wasLeading = partition.IsLeader;
        if (partition.ApplyRegistration(registration))
        {
            _listeners.ForEach(listener => listener.OnLeading(partition));
        }
        else if (!partition.IsLeader)
        {
            if (wasLeading)
            {
                _listeners.ForEach(listener => listener.OnNotLeading(partition));
            }
            if (!partition.IsHeld)
            {
                _listeners.ForEach(listener => listener.OnFollowing(partition));
            }
        }
    }

    private Partition? Add(TopicPartition name, Uuid topicId, PartitionRegistration registration, LogConfig config)
    {
        try
        {
            Uuid directory = registration.DirectoryOf(options.BrokerId);
            PartitionLog log = logs.GetOrCreate(name, topicId, config, DirectoryIds.IsReserved(directory) ? Uuid.Zero : directory, IsLedElsewhere(registration));
            var partition = new Partition(log, topicId, registration, _environment);
            TopicPartitions topic = _byId.GetOrAdd(topicId, static id => new TopicPartitions());
            topic.Set(name.Partition, partition);
            _byName[name.Topic] = topic;
            _awaitingSpace.Remove((topicId, name.Partition));
            _openFailures.Remove(name);
            Interlocked.Increment(ref _count);
            return partition;
        }
        catch (StorageFullException e)
        {
            OpenLater(name, topicId, e);
            if (_isRegistered && registration.Leader == options.BrokerId)
            {
                _environment.HandOver(name, topicId, registration.LeaderEpoch, new IsrState(registration.Isr, registration.PartitionEpoch), logEndOffset: 0);
            }
            return null;
        }
        catch (IOException e)
        {
            _awaitingSpace.Remove((topicId, name.Partition));
            // The other partitions keep serving. Until its next change, this one is treated as if another broker led it.
            _openFailures[name] = (topicId, e);
            if (_isRegistered)
            {
                LogOpenFailures();
            }
            return null;
        }
    }

    private void Delete(TopicImage topic)
    {
        DeleteWithoutSpace(topic);
        if (!_byId.TryRemove(topic.Id, out TopicPartitions? partitions))
        {
            return;
        }
        lock (_countersGate)
        {
            _byName.TryRemove(new KeyValuePair<string, TopicPartitions>(topic.Name, partitions));
            foreach (Partition partition in partitions.All)
            {
                Retired.Add(partition.Counters);
            }
        }
        foreach (Partition partition in partitions.All)
        {
            Stop(partition);
        }
    }

    private void Remove(Partition partition)
    {
        if (_byId.TryGetValue(partition.TopicId, out TopicPartitions? topic))
        {
            lock (_countersGate)
            {
                topic.Set(partition.TopicPartition.Partition, null);
                topic.Retired.Add(partition.Counters);
                Retired.Add(partition.Counters);
            }
        }
        Stop(partition);
    }

    private void Stop(Partition partition)
    {
        bool wasLeading = partition.IsLeader;
        partition.MarkDeleted();
        Interlocked.Decrement(ref _count);
        if (wasLeading)
        {
            _listeners.ForEach(listener => listener.OnNotLeading(partition));
        }
        _listeners.ForEach(listener => listener.OnReplicaRemoved(partition));
        DeleteLog(partition.TopicPartition);
    }

    private void DeleteLog(TopicPartition partition)
    {
        try
        {
            logs.Delete(partition);
        }
        catch (IOException e)
        {
            LogNotDeleted(partition, e);
        }
    }

    private void ApplyConfig(ConfigResource resource, MetadataImage image)
    {
        switch (resource.Type)
        {
            case ConfigResourceType.Topic when _byName.TryGetValue(resource.Name, out TopicPartitions? topic):
                SetConfig(topic, configOf(image, resource.Name));
                break;
            case ConfigResourceType.Broker when resource.Name.Length == 0 || resource == ConfigResource.Broker(options.BrokerId):
                // Broker settings supply the defaults of all topics.
                foreach ((string name, TopicPartitions topic) in _byName)
                {
                    SetConfig(topic, configOf(image, name));
                }
                break;
        }
    }

    private static void SetConfig(TopicPartitions topic, LogConfig config)
    {
        foreach (Partition partition in topic.All)
        {
            partition.ApplyConfig(config);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Deleting the log of {Partition} failed")]
    private partial void LogNotDeleted(TopicPartition partition, Exception exception);

    /// <summary>The partitions of one topic by index; one writer, any number of readers.</summary>
    private sealed class TopicPartitions
    {
        private volatile Partition?[] _partitions = [];

        public IEnumerable<Partition> All => _partitions.OfType<Partition>();

        /// <summary>The summed counters of the replicas that have moved away.</summary>
        public PartitionCounters Retired { get; } = new();

        public Partition? Get(int index)
        {
            Partition?[] partitions = _partitions;
            return (uint)index < (uint)partitions.Length ? partitions[index] : null;
        }

        public void Set(int index, Partition? partition)
        {
            Partition?[] partitions = _partitions;
            if (index >= partitions.Length)
            {
                Array.Resize(ref partitions, Math.Max(index + 1, partitions.Length * 2));
            }
            Volatile.Write(ref partitions[index], partition);
            _partitions = partitions;
        }
    }
}

/// <summary>The broker that owns the partitions.</summary>
/// <param name="BrokerId">node.id.</param>
/// <param name="IncarnationId">The id of this process, with which it registers.</param>
/// <param name="ReplicaLagTimeMaxMs">replica.lag.time.max.ms.</param>
/// <param name="FetchWaitMaxMs">replica.fetch.wait.max.ms.</param>
public sealed record PartitionRegistryOptions(int BrokerId, Uuid IncarnationId, long ReplicaLagTimeMaxMs, int FetchWaitMaxMs)
{
    /// <summary>The timestamp until which this broker missed leadership changes; <see cref="long.MaxValue"/> while it still misses them.</summary>
    public Func<long> MetadataStaleUntil { get; init; } = () => 0;

    /// <summary>Whether this broker had all committed metadata a moment ago. Takes no lock.</summary>
    public Func<bool> IsMetadataCurrent { get; init; } = () => false;

    /// <summary>Asks for another leader of a partition that has no disk space here. Returns at once.</summary>
    public Action<Handover> HandOver { get; init; } = _ => { };
}
