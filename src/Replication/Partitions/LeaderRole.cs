using System.Collections.Immutable;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Replication.Partitions;

/// <summary>
/// The leader's role: it tracks its followers' progress and the ISR. Its lock makes an ISR check atomic with the action that
/// depends on it. Without followers, appends take no lock here.
/// </summary>
internal sealed partial class LeaderRole : PartitionRole
{
    public const short AllInSync = -1;

    private const string EarlierBatchFirst = "An earlier batch of this producer was rejected and must be retried first.";

    private readonly Lock _lock = new();
    private readonly PartitionEnvironment _environment;
    private readonly long _sinceMs;
    private readonly SequenceDoubts _doubts = new();
    private readonly SequenceStartCheck _mayStartAt;
    private readonly SequenceStartCheck _mayStartAtWithOtherBrokers;
    private volatile FollowerProgress[] _followers;
    private volatile IsrState _isr;
    private bool _mayGrowIsr = true;

    public LeaderRole(PartitionRegistration registration, PartitionEnvironment environment, PartitionLog log)
        : base(registration)
    {
        _environment = environment;
        _sinceMs = environment.NowMs;
        _mayStartAt = (partition, batch) => _environment.Refused.MayStartAt(partition, batch, mayAwaitOtherBroker: false);
        _mayStartAtWithOtherBrokers = (partition, batch) => _environment.Refused.MayStartAt(partition, batch, mayAwaitOtherBroker: true);
        StartOffset = log.LogEndOffset;
        _requiredStartOffset = log.LogStartOffset;
        _isr = new IsrState(registration.Isr, registration.PartitionEpoch);
        _followers = FollowersOf(registration, []);
    }

    /// <summary>The log end offset when this broker became the leader, which is the first offset of its epoch.</summary>
    public long StartOffset { get; }

    /// <summary>The replicas in sync.</summary>
    public IsrState Isr => _isr;

    public override AppendResult Append(
        PartitionLog log, Memory<byte> batches, short requiredAcks, AppendOrigin origin, short transactionVersion, bool mayAwaitOtherBroker)
    {
        if (IsSuspended)
        {
            return NotLeading(log);
        }
        AppendResult result = AppendIfEnoughInSync(log, batches, requiredAcks, origin, transactionVersion, mayAwaitOtherBroker);
        if (result.ErrorCode is not (ErrorCode.OutOfOrderSequenceNumber or ErrorCode.NotLeaderOrFollower))
        {
            return result;
        }
        RecordBatchHeader batch = RecordBatchHeader.Read(batches.Span);
        ErrorCode reason = _environment.Refused.ReasonToWait(log.TopicPartition, batch);
        if (reason != ErrorCode.None)
        {
            return Failed(log, reason, EarlierBatchFirst);
        }
        return result.ErrorCode == ErrorCode.OutOfOrderSequenceNumber && IsCertain(batch) ? result : NotLeading(log);
    }

    /// <summary>Whether as many replicas are in sync as acks=all needs.</summary>
    public bool HasEnoughInSync(PartitionLog log) => _isr.MinimalCount >= MinIsr(log);

    private AppendResult AppendIfEnoughInSync(
        PartitionLog log, Memory<byte> batches, short requiredAcks, AppendOrigin origin, short transactionVersion, bool mayAwaitOtherBroker)
    {
        if (requiredAcks == AllInSync && !HasEnoughInSync(log))
        {
            return Failed(
                log,
                ErrorCode.NotEnoughReplicas,
                $"The size of the current ISR {_isr.MinimalCount} is insufficient to satisfy the min.isr requirement of "
                    + $"{MinIsr(log)} for partition {log.TopicPartition}");
        }
        if (requiredAcks == AllInSync && _environment.Refused.FollowsReplicaShortage(log.TopicPartition, batches.Span, _sinceMs))
        {
            return Failed(log, ErrorCode.NotEnoughReplicas, EarlierBatchFirst);
        }
        int leaderEpoch = Registration.LeaderEpoch;
        SequenceStartCheck mayStartAt = mayAwaitOtherBroker ? _mayStartAtWithOtherBrokers : _mayStartAt;
        AppendResult result = log.AppendAsLeader(batches, leaderEpoch, origin, transactionVersion, mayStartAt) with { LeaderEpoch = leaderEpoch };
        if ((result.ErrorCode == ErrorCode.KafkaStorageError || log.IsFlushRefused) && !log.IsFailed && !log.IsClosed)
        {
            _environment.HandOver(log.TopicPartition, log.TopicId, leaderEpoch, _isr, log.LogEndOffset);
        }
        return result;
    }

    /// <summary>
    /// Whether this broker is certain that it leads: an in-sync follower has fetched from it recently. Without such followers, its metadata
    /// is current or no other replica can have replaced it. A leader that was paused or cut off may have a successor, whose records it
    /// lacks. Its own appends are then never committed, but an error about missing records would make clients fail permanently.
    /// </summary>
    public bool IsSure
    {
        get
        {
            lock (_lock)
            {
                long since = _environment.SureSinceMs;
                return Array.Exists(_followers, follower => follower.FollowedUntilMs >= since && _isr.Committed.Contains(follower.BrokerId))
                    || (_isr.Committed.Length == 1 && since != long.MaxValue
                        && (Array.TrueForAll(_followers, follower => follower.FollowedUntilMs >= since || !CouldBeSuccessor(follower.BrokerId))
                            || _environment.IsMetadataCurrent));
            }
        }
    }

    /// <summary>
    /// Whether a replica could succeed a leader that is alone in the ISR: it is an eligible leader replica (KIP-966), or it joined by a
    /// change whose response was lost. If the image lacks the latest change, the eligible replicas are unknown, so any replica could.
    /// </summary>
    private bool CouldBeSuccessor(int brokerId) =>
        _isr.PartitionEpoch != Registration.PartitionEpoch || _isr.MaximalContains(brokerId) || Registration.EligibleLeaderReplicas.Contains(brokerId);

    private bool IsCertain(in RecordBatchHeader outOfOrder)
    {
        lock (_lock)
        {
            FollowerProgress[] inSync = Array.FindAll(_followers, follower => _isr.MaximalContains(follower.BrokerId));
            return IsSure && (inSync.Length == 0 || _doubts.ConfirmOutOfOrder(outOfOrder, _environment.NowMs, inSync.Min(follower => follower.FollowedUntilMs)));
        }
    }

    public override bool AdvanceHighWatermark(PartitionLog log)
    {
        if (_followers.Length == 0)
        {
            return log.AdvanceHighWatermark(log.LogEndOffset);
        }
        lock (_lock)
        {
            return AdvanceLocked(log);
        }
    }

    public override ErrorCode CheckCommitted(PartitionLog log) =>
        _isr.Committed.Length < MinIsr(log) ? ErrorCode.NotEnoughReplicasAfterAppend : ErrorCode.None;

    /// <summary>Applies a change of the replicas or the ISR within the same leader epoch.</summary>
    public void ApplyRegistration(PartitionRegistration registration)
    {
        lock (_lock)
        {
            // The controller's response to this leader's proposal may have arrived before the image.
            if (registration.PartitionEpoch < _isr.PartitionEpoch)
            {
                return;
            }
            if (registration.PartitionEpoch > _isr.PartitionEpoch)
            {
                foreach (FollowerProgress follower in _followers.Where(each => _isr.Committed.Contains(each.BrokerId) && !registration.Isr.Contains(each.BrokerId)))
                {
                    follower.ResetCaughtUp();
                }
                _isr = new IsrState(registration.Isr, registration.PartitionEpoch);
            }
            _mayGrowIsr &= _followers.Length > 0;
            _followers = FollowersOf(registration, _followers);
            Registration = registration;
        }
    }

    /// <summary>
    /// Lets followers join the ISR again. Without followers, appends advance the high watermark without checking any, so all such
    /// appends must have finished.
    /// </summary>
    public void AllowIsrToGrow()
    {
        lock (_lock)
        {
            _mayGrowIsr = true;
        }
    }

    /// <summary>
    /// Advances the high watermark, unless the ISR is below min.insync.replicas. An eligible leader replica outside such an ISR
    /// must have all records below the high watermark (KIP-966).
    /// </summary>
    private bool AdvanceLocked(PartitionLog log)
    {
        if (_isr.Committed.Length < MinIsr(log))
        {
            return false;
        }
        long end = log.LogEndOffset;
        long offset = end;
        long now = _environment.NowMs;
        foreach (FollowerProgress follower in _followers)
        {
            if (follower.LogEndOffset < offset && (_isr.MaximalContains(follower.BrokerId) || IsAboutToJoin(follower, end, now)))
            {
                offset = follower.LogEndOffset;
            }
        }
        return log.AdvanceHighWatermark(offset);
    }

    /// <summary>The high watermark also waits for a caught-up follower outside the ISR, which could otherwise never reach it.</summary>
    private bool IsAboutToJoin(FollowerProgress follower, long leaderEndOffset, long nowMs) =>
        follower.IsCaughtUp(leaderEndOffset, nowMs, _environment.ReplicaLagTimeMaxMs)
        && _environment.Cluster.MayJoinIsr(Registration, follower.BrokerId, follower.BrokerEpoch);

    // Capped, because a topic with fewer replicas than min.insync.replicas would never be writable.
    private int MinIsr(PartitionLog log) => Math.Min(log.Config.MinInsyncReplicas, Registration.Replicas.Length);

    private FollowerProgress[] FollowersOf(PartitionRegistration registration, FollowerProgress[] known)
    {
        ImmutableArray<int> replicas = registration.Replicas;
        if (replicas.Length == 1 && replicas[0] == _environment.BrokerId)
        {
            return [];
        }
        long now = _environment.NowMs;
        return
        [
            .. replicas
                .Where(id => id != _environment.BrokerId)
                .Select(id => Array.Find(known, follower => follower.BrokerId == id)
                    ?? new FollowerProgress(id, registration.Isr.Contains(id), now, _environment)),
        ];
    }
}
