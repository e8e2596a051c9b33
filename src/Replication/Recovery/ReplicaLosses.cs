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
    private readonly List<(Partition Partition, bool IsInSync)> _endedCopies = [];
    private MetadataImage _image = MetadataImage.Empty;
    private bool _isRegistered;

    /// <summary>Called without a lock when a replica may have something to do.</summary>
    public Action OnChanged { get; set; } = () => { };

    /// <summary>Called when the metadata has this process's registration. It makes that durable, so that a later start can tell an older copy.</summary>
    public Action OnRegistered { get; set; } = () => { };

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

    /// <summary>
    /// Whether a tolerated leader has found no whole replica in its epoch. If its followers adopted the tolerance earlier, it could hand over to
    /// one of them instead of the whole replica.
    /// </summary>
    public bool IsToleranceConfirmed(ReplicaId id, int leaderEpoch)
    {
        lock (_lock)
        {
            return _entries.GetValueOrDefault(id)?.ConfirmedLeaderEpoch == leaderEpoch;
        }
    }

    /// <summary>Makes <see cref="IsToleranceConfirmed"/> true until the state or the epoch changes.</summary>
    public void ConfirmTolerance(ReplicaId id, int leaderEpoch)
    {
        lock (_lock)
        {
            _entries.GetValueOrDefault(id)?.ConfirmedLeaderEpoch = leaderEpoch;
        }
    }

    /// <summary>The open replicas that are damaged, copying or tolerated.</summary>
    public List<(Partition Partition, ReplicaState State)> FindHealing()
    {
        lock (_lock)
        {
            return
            [
                .. from each in _entries
                   where each.Value.State is ReplicaState.Damaged or ReplicaState.Copying or ReplicaState.Tolerated
                   let partition = Find(each.Key)
                   where partition is not null
                   select (partition, each.Value.State),
            ];
        }
    }

    /// <summary>The replicas that may have files of a copy that has ended since the last call.</summary>
    public List<(Partition Partition, bool IsInSync)> TakeEndedCopies()
    {
        lock (_lock)
        {
            List<(Partition, bool)> ended = [.. _endedCopies];
            _endedCopies.Clear();
            return ended;
        }
    }

    /// <summary>Changes the state of a replica.</summary>
    public void Set(ReplicaId id, ReplicaState state)
    {
        lock (_lock)
        {
            Enter(id, state);
        }

        Review();
        OnChanged();
    }

    /// <inheritdoc/>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        bool isRegistration = !_isRegistered && image.Cluster.Brokers.GetValueOrDefault(brokerId)?.IncarnationId == incarnationId;
        if (isRegistration)
        {
            OnRegistered();
        }

        lock (_lock)
        {
            _image = image;
            start.Observe(delta);
            if (isRegistration)
            {
                _isRegistered = true;
                foreach ((ReplicaId id, ReplicaState state) in start.Find(image, delta.ReplacedEpochOf(brokerId)))
                {
                    if (!_entries.ContainsKey(id))
                    {
                        Enter(id, state);
                    }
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

    private Partition? Find(ReplicaId id) => partitions.TryGet(id.TopicId, id.Partition, out Partition? partition) ? partition : null;

    private void Enter(ReplicaId id, ReplicaState state)
    {
        _entries[id] = new Entry(state) { IsWithdrawn = _entries.GetValueOrDefault(id)?.IsWithdrawn ?? false };
        Find(id)?.Log.Damage.IsTolerated = state == ReplicaState.Tolerated;
        Find(id)?.IsKnownDamaged = state is ReplicaState.Damaged or ReplicaState.Tolerated;
        if (state == ReplicaState.Damaged)
        {
            EndCopy(id, isInSync: false);
        }
    }

    private void EndCopy(ReplicaId id, bool isInSync)
    {
        if (Find(id) is { } partition)
        {
            _endedCopies.Add((partition, isInSync));
        }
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

        // A damaged replica keeps fetching until it has reached its leader, so Kafka would add it to the ISR again after each report.
        bool shunsIsr = mustWithdraw && (entry.State != ReplicaState.Damaged || Find(id) is { HasReachedLeader: true });
        if (mustWithdraw != entry.IsWithdrawn || (mustWithdraw && shunsIsr != entry.ShunsIsr))
        {
            entry.IsWithdrawn = mustWithdraw;
            entry.ShunsIsr = shunsIsr;
            directories.SetLost(new TopicPartition(topic.Name, id.Partition), id, mustWithdraw, state, shunsIsr);
        }

        entry.HasReturned = !mustWithdraw && entry.State is not (ReplicaState.Damaged or ReplicaState.Tolerated);
        if (!entry.HasReturned)
        {
            return;
        }

        if (entry.State != ReplicaState.Copying)
        {
            _entries.Remove(id);
        }
        else if (state.Leader != PartitionRegistration.NoLeader && state.Isr.Contains(brokerId))
        {
            // A leader that was not seen in sync may have been elected before it had caught up.
            _entries.Remove(id);
            EndCopy(id, isInSync: state.Leader != brokerId);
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

        // The leader would add an emptied replica to the ISR for one of its earlier fetches. In a later epoch, it may have done so already.
        Partition? partition = Find(id);
        if (partition is { HasClaimedMore: true } || partition?.LeaderEpoch > state.LeaderEpoch)
        {
            return true;
        }

        // Kafka adds a withdrawn replica too. Unless it has what it has claimed, it must leave the ISR first.
        if (state.Isr.Contains(brokerId))
        {
            return partition is not { HasRegainedEnd: true };
        }

        // Kafka's controller leaves a lost replica among the eligible ones.
        return state.EligibleLeaderReplicas.Contains(brokerId) && partition is not { HasReachedLeader: true };
    }

    private sealed class Entry(ReplicaState state)
    {
        public ReplicaState State => state;

        public bool IsWithdrawn { get; set; }

        /// <summary>Whether its loss is reported again when it is added to the ISR; null before its first review.</summary>
        public bool? ShunsIsr { get; set; }

        /// <summary>Whether a short or copying replica has become an ordinary follower that lags.</summary>
        public bool HasReturned { get; set; }

        public int? ConfirmedLeaderEpoch { get; set; }
    }
}
