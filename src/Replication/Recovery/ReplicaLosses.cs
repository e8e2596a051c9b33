using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Replication.Recovery;

/// <summary>
/// The local replicas that may have lost records. Such a replica must not lead while another may have them, so it is withdrawn: the broker
/// assigns it to the directory id LOST, which no controller elects, Kafka's included. Add it to the loader after the
/// <see cref="PartitionRegistry"/> and before the broker's lifecycle.
/// </summary>
/// <param name="brokerId">node.id.</param>
/// <param name="incarnationId">The id of this process.</param>
/// <param name="start">Finds the losses from before the start.</param>
/// <param name="partitions">The replicas.</param>
/// <param name="directories">Reports to the controller.</param>
internal sealed class ReplicaLosses(int brokerId, Uuid incarnationId, StartLosses start, PartitionRegistry partitions, DirectoryAssignments directories)
    : IMetadataPublisher
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ReplicaId, Entry> _entries = [];
    private MetadataImage _image = MetadataImage.Empty;
    private bool _isRegistered;

    /// <summary>Called without a lock when a replica may have something to do.</summary>
    public Action OnChanged { get; set; } = () => { };

    /// <summary>Whether any replica is withdrawn.</summary>
    public bool HasWithdrawn
    {
        get
        {
            lock (_lock)
            {
                return _entries.Values.Any(entry => entry.IsWithdrawn);
            }
        }
    }

    /// <summary>The state of a replica.</summary>
    public ReplicaState StateOf(ReplicaId id)
    {
        lock (_lock)
        {
            return _entries.GetValueOrDefault(id)?.State ?? ReplicaState.Whole;
        }
    }

    /// <summary>Whether a replica may lack records that its place in the metadata promises.</summary>
    public bool MayLackRecords(ReplicaId id)
    {
        lock (_lock)
        {
            return _entries.GetValueOrDefault(id) is { HasReturned: false };
        }
    }

    /// <summary>The withdrawn replicas that have damage before their end.</summary>
    public List<ReplicaId> FindDamaged()
    {
        lock (_lock)
        {
            return [.. _entries.Where(each => each.Value is { IsWithdrawn: true, State: ReplicaState.Damaged }).Select(each => each.Key)];
        }
    }

    /// <summary>Makes a copying replica whole.</summary>
    public void EndCopy(ReplicaId id)
    {
        lock (_lock)
        {
            if (_entries.GetValueOrDefault(id) is { HasReturned: true })
            {
                _entries.Remove(id);
            }
        }
    }

    /// <summary>Changes the state of a replica.</summary>
    public void Set(ReplicaId id, ReplicaState state)
    {
        lock (_lock)
        {
            bool isWithdrawn = _entries.GetValueOrDefault(id)?.IsWithdrawn ?? false;
            _entries[id] = new Entry(state) { IsWithdrawn = isWithdrawn };
            if (partitions.TryGet(id.TopicId, id.Partition, out Partition? partition))
            {
                partition.Log.IsDamageTolerated = state == ReplicaState.Tolerated;
            }
        }

        Review();
        OnChanged();
    }

    /// <inheritdoc/>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        lock (_lock)
        {
            _image = image;
            start.Observe(delta);
            if (!_isRegistered && image.Cluster.Brokers.GetValueOrDefault(brokerId)?.IncarnationId == incarnationId)
            {
                _isRegistered = true;
                foreach ((ReplicaId id, ReplicaState state) in start.Find(image, delta.ReplacedEpochOf(brokerId)))
                {
                    _entries.TryAdd(id, new Entry(state));
                }
            }

            if (_entries.Count == 0)
            {
                return;
            }
        }

        Review();
        OnChanged();
    }

    /// <summary>Withdraws and returns replicas, as their partitions' states require.</summary>
    public void Review()
    {
        lock (_lock)
        {
            // Until then, the leaders in the metadata may be this broker's previous process.
            if (!_isRegistered)
            {
                return;
            }

            foreach ((ReplicaId id, Entry entry) in _entries)
            {
                Review(id, entry);
            }
        }

        directories.MaybeReport();
    }

    private void Review(ReplicaId id, Entry entry)
    {
        if (!_image.Topics.TryGet(id.TopicId, out TopicImage? topic) || topic.Partition(id.Partition) is not { } state || !state.Replicas.Contains(brokerId))
        {
            _entries.Remove(id);
            directories.Forget(id);
            return;
        }

        bool mustWithdraw = state.Replicas.Length > 1 && MustWithdraw(id, entry, state);
        if (mustWithdraw != entry.IsWithdrawn)
        {
            entry.IsWithdrawn = mustWithdraw;
            directories.SetLost(new TopicPartition(topic.Name, id.Partition), id, mustWithdraw, state.DirectoryOf(brokerId));
        }

        entry.HasReturned = !mustWithdraw && entry.State is ReplicaState.Short or ReplicaState.Copying;
        if (entry is { HasReturned: true, State: ReplicaState.Short })
        {
            _entries.Remove(id);
        }
    }

    private bool MustWithdraw(ReplicaId id, Entry entry, PartitionRegistration state) => entry.State switch
    {
        // A leader without a follower in sync stays, because it may have records that no other replica has.
        ReplicaState.Damaged => state.Leader != brokerId || state.Isr.Length > 1,
        ReplicaState.Short or ReplicaState.Copying => !entry.HasReturned && CouldLeadTooEarly(id, state),
        _ => false,
    };

    // Under another leader, a short log is like that of any follower that lags. If it leads, the controller has found no better one.
    private bool CouldLeadTooEarly(ReplicaId id, PartitionRegistration state)
    {
        if (state.Leader == brokerId)
        {
            return false;
        }

        if (state.Leader == PartitionRegistration.NoLeader)
        {
            // Kafka's controller could otherwise never elect a leader, not even for an operator.
            return !state.Replicas.All(replica => state.DirectoryOf(replica) == DirectoryIds.Lost && _image.Cluster.IsActive(replica));
        }

        // The leader would add an emptied replica to the ISR for one of its earlier fetches.
        _ = partitions.TryGet(id.TopicId, id.Partition, out Partition? partition);
        if (state.Isr.Contains(brokerId) || partition is { HasClaimedMore: true })
        {
            return true;
        }

        // Kafka's controller leaves a lost replica among the eligible ones.
        return state.EligibleLeaderReplicas.Contains(brokerId) && partition is not { HasReachedLeader: true };
    }

    private sealed class Entry(ReplicaState state)
    {
        public ReplicaState State => state;

        public bool IsWithdrawn { get; set; }

        /// <summary>Whether a short or copying replica has become an ordinary follower that lags.</summary>
        public bool HasReturned { get; set; }
    }
}
