using System.Collections.Immutable;
using Compat.Log;
using Compat.Log.Configuration;
using Compat.Platform.Processes;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Partitions;

/// <summary>
/// This broker's replica of a partition: its log and its role. It is thread-safe. A role's operations run concurrently as far as
/// the log allows, and a role change waits until they have finished.
/// </summary>
public sealed partial class Partition
{
    private const int NoLeaderEpoch = -1;

    private readonly PartitionWaiters _waiters = new();
    private readonly PartitionEnvironment _environment;
    private volatile PartitionRole _role;
    private volatile bool _isDeleted;
    private int _runningOperations;
    private int _settledLeaderEpoch = NoLeaderEpoch;

    internal Partition(PartitionLog log, Uuid topicId, PartitionRegistration registration, PartitionEnvironment environment)
    {
        Log = log;
        TopicId = topicId;
        _environment = environment;
        _role = new FollowerRole(registration);

        // This registration may be from before the restart. ApplyRegistration gets a current one.
        log.HasOtherReplicas = true;
        log.OnFlushed = AdvanceHighWatermark;
        log.OnSegmentsDeleted = NotifyWaiters;
    }

    /// <summary>Topic and index.</summary>
    public TopicPartition TopicPartition => Log.TopicPartition;

    /// <summary>The topic's id.</summary>
    public Uuid TopicId { get; }

    /// <summary>The topic's id and the index.</summary>
    internal ReplicaId Id => new(TopicId, TopicPartition.Partition);

    /// <summary>The log. Append through the partition, because only it knows whether it leads.</summary>
    public PartitionLog Log { get; }

    /// <summary>The partition's counters since it was opened.</summary>
    public PartitionCounters Counters { get; } = new();

    /// <summary>True if this broker leads.</summary>
    public bool IsLeader => _role is LeaderRole;

    /// <summary>
    /// True if this broker is certain that it leads. A leader that was paused or cut off may have a successor, and then does not know the log end.
    /// </summary>
    public bool IsSureToLead => _role is LeaderRole { IsSure: true };

    /// <summary>True if this broker leads, and as many replicas are in sync as acks=all needs.</summary>
    public bool HasEnoughInSync => (_role as LeaderRole)?.HasEnoughInSync(Log) ?? false;

    /// <summary>The broker that leads, -1 if none does.</summary>
    public int LeaderId => _role.Registration.Leader;

    /// <summary>The epoch in which it leads.</summary>
    public int LeaderEpoch => _role.Registration.LeaderEpoch;

    /// <summary>The leader epoch, once no operation of an earlier role can change the log.</summary>
    internal int SettledLeaderEpoch => Volatile.Read(ref _settledLeaderEpoch);

    /// <summary>The partition's registration in the metadata that this broker has applied.</summary>
    public PartitionRegistration Registration => _role.Registration;

    /// <summary>The ISR. The leader learns of a change before the metadata has it.</summary>
    public ImmutableArray<int> InSyncReplicas => _role is LeaderRole leader ? leader.Isr.Committed : _role.Registration.Isr;

    /// <summary>The followers in sync whose logs end before an offset; empty unless this replica leads.</summary>
    public List<int> FindFollowersBelow(long offset) => (_role as LeaderRole)?.FindFollowersBelow(offset) ?? [];

    /// <summary>The offset below which everything is committed.</summary>
    public long HighWatermark => Log.HighWatermark;

    /// <summary>
    /// The high watermark while this broker leads in the given epoch. Otherwise -1, because other records may be committed at the same offsets later.
    /// </summary>
    public long HighWatermarkIn(int leaderEpoch)
    {
        PartitionRole role = _role;
        long highWatermark = HighWatermark;
        return role is LeaderRole && role.Registration.LeaderEpoch == leaderEpoch && ReferenceEquals(role, _role) ? highWatermark : -1;
    }

    /// <summary>
    /// True while a new leader does not know yet what its predecessor committed. Its high watermark is below the start of its
    /// epoch, so clients could see offsets go backwards.
    /// </summary>
    public bool IsHighWatermarkStale => _role is LeaderRole leader && leader.StartOffset > HighWatermark;

    /// <summary>The log end offset when this broker became the leader; the current log end offset if it does not lead.</summary>
    public long LeaderStartOffset => _role is LeaderRole leader ? leader.StartOffset : Log.LogEndOffset;

    /// <summary>True once the partition was deleted from this broker.</summary>
    public bool IsDeleted => _isDeleted;

    /// <summary>
    /// Checks the leader epoch that a request names: FENCED_LEADER_EPOCH if it is older than this broker's,
    /// UNKNOWN_LEADER_EPOCH if it is newer, none if it is the same or none was named (-1).
    /// </summary>
    /// <remarks>
    /// A single broker knows every epoch, so a newer one comes from an earlier cluster, as after a restart without data. Such clients would
    /// ignore this broker's epoch as stale and retry forever. Accepting the request lets them detect the change by their offset.
    /// </remarks>
    public ErrorCode CheckLeaderEpoch(int epoch)
    {
        int current = LeaderEpoch;
        if (epoch == NoLeaderEpoch || epoch == current)
        {
            return ErrorCode.None;
        }
        if (epoch < current)
        {
            return ErrorCode.FencedLeaderEpoch;
        }
        return IsLeader && _environment.Cluster.Brokers.Count == 1 ? ErrorCode.None : ErrorCode.UnknownLeaderEpoch;
    }

    /// <summary>
    /// Appends batches, which are patched in place. NOT_LEADER_OR_FOLLOWER if this broker does not lead, NOT_ENOUGH_REPLICAS for
    /// acks=all if the ISR is smaller than min.insync.replicas.
    /// </summary>
    /// <param name="batches">One batch of a client, or several of a coordinator.</param>
    /// <param name="requiredAcks">0, 1, or -1 for all replicas in sync.</param>
    /// <param name="origin">Where the batches come from.</param>
    /// <param name="leaderEpoch">The required leader epoch; -1 for any.</param>
    /// <param name="transactionVersion">The version of the transaction protocol, for markers.</param>
    public AppendResult AppendAsLeader(
        Memory<byte> batches, short requiredAcks, AppendOrigin origin, int leaderEpoch = NoLeaderEpoch, short transactionVersion = 0) =>
        Append(batches, requiredAcks, origin, leaderEpoch, transactionVersion, mayAwaitOtherBroker: false);

    /// <summary>Like <see cref="AppendAsLeader"/>, for a Produce request. <see cref="RefusedBatches.MayStartAt"/> explains the last parameter.</summary>
    internal AppendResult AppendFromClient(Memory<byte> batch, short requiredAcks, bool mayAwaitOtherBroker) =>
        Append(batch, requiredAcks, AppendOrigin.Client, NoLeaderEpoch, transactionVersion: 0, mayAwaitOtherBroker);

    private AppendResult Append(
        Memory<byte> batches, short requiredAcks, AppendOrigin origin, int leaderEpoch, short transactionVersion, bool mayAwaitOtherBroker)
    {
        AppendResult result;
        using (BeginWork())
        {
            PartitionRole role = _role;
            result = leaderEpoch == NoLeaderEpoch || leaderEpoch == role.Registration.LeaderEpoch
                ? role.Append(Log, batches, requiredAcks, origin, transactionVersion, mayAwaitOtherBroker)
                : PartitionRole.NotLeading(Log);
            if (origin == AppendOrigin.Client)
            {
                _environment.Refused.Note(TopicPartition, batches.Span, result.ErrorCode);
            }
            if (result.ErrorCode != ErrorCode.None)
            {
                Counters.CountFailedAppend(result.ErrorCode);
                return result;
            }
            Counters.CountAppend(result.IsDuplicate ? 0 : result.LastOffset - result.FirstOffset + 1, result.IsDuplicate ? 0 : batches.Length);
            role.AdvanceHighWatermark(Log);
        }
        _waiters.Notify(this);
        return result;
    }

    /// <summary>Records that a client's batch was refused before the append, so that its producer's later batches do not overtake its retry.</summary>
    public void NoteRefused(ReadOnlySpan<byte> batch, ErrorCode reason) => _environment.Refused.Note(TopicPartition, batch, reason);

    /// <summary>Reads batches from an offset. Dispose the result if its records are not encoded.</summary>
    /// <param name="offset">The first offset wanted.</param>
    /// <param name="maxBytes">The size limit.</param>
    /// <param name="isolation">Determines the offset at which the read ends.</param>
    /// <param name="minOneBatch">Whether the first batch is returned even if it exceeds the limit.</param>
    public LogReadResult Read(long offset, int maxBytes, FetchIsolation isolation, bool minOneBatch) =>
        Log.Read(offset, maxBytes, isolation, minOneBatch);

    /// <summary>
    /// Waits until everything below an offset is committed. REQUEST_TIMED_OUT if that takes too long,
    /// NOT_LEADER_OR_FOLLOWER if this broker stops leading, NOT_ENOUGH_REPLICAS_AFTER_APPEND if too few are in sync then.
    /// </summary>
    /// <param name="offset">The offset after the last record waited for.</param>
    /// <param name="leaderEpoch">The epoch in which it was appended.</param>
    /// <param name="timeout">The longest wait.</param>
    /// <param name="cancellation">Ends the wait early.</param>
    public ValueTask<ErrorCode> WaitUntilCommittedAsync(long offset, int leaderEpoch, TimeSpan timeout, CancellationToken cancellation = default) =>
        WaitUntilAcknowledgeableAsync(offset, leaderEpoch, isForAll: true, timeout, deferred: null, cancellation);

    /// <summary>
    /// Waits until a producer's records below an offset may be acknowledged. For all replicas, that is <see cref="WaitUntilCommittedAsync"/>.
    /// This replica alone needs only a flush that <c>flush.messages</c> demands, and KAFKA_STORAGE_ERROR means that it has failed.
    /// </summary>
    /// <param name="offset">The offset after the last record waited for.</param>
    /// <param name="leaderEpoch">The epoch in which it was appended.</param>
    /// <param name="isForAll">Whether the producer has acks=all.</param>
    /// <param name="timeout">The longest wait.</param>
    /// <param name="deferred">Lets the thread that ends the wait continue the caller.</param>
    /// <param name="cancellation">Ends the wait early.</param>
    public ValueTask<ErrorCode> WaitUntilAcknowledgeableAsync(
        long offset, int leaderEpoch, bool isForAll, TimeSpan timeout, BurstWork? deferred, CancellationToken cancellation) =>
        FindOutcome(offset, leaderEpoch, isForAll) is { } outcome
            ? new ValueTask<ErrorCode>(outcome)
            : new PartitionWait(this, partition => partition.FindOutcome(offset, leaderEpoch, isForAll), deferred).WaitAsync(timeout, _environment.Time, cancellation);

    /// <summary>Calls a waiter at every change until it is removed. Check the partition after adding the waiter, not before.</summary>
    public void AddWaiter(IPartitionWaiter waiter) => _waiters.Add(waiter);

    /// <summary>Removes a waiter.</summary>
    public void RemoveWaiter(IPartitionWaiter waiter) => _waiters.Remove(waiter);

    /// <summary>Applies the partition's registration; true if this broker leads in a new epoch.</summary>
    internal bool ApplyRegistration(PartitionRegistration registration)
    {
        Log.HasOtherReplicas = registration.Replicas.Length > 1;
        Log.IsOutOfSync = Log.HasOtherReplicas && !registration.Isr.Contains(_environment.BrokerId);
        if (Log.HasOtherReplicas)
        {
            // A failover truncates the newest records. A pin that a running fetch adds later is found when the new replica joins the ISR.
            Log.RollIfPinned();
        }
        bool leads = registration.Leader == _environment.BrokerId;
        if (leads && _role is LeaderRole leader && leader.Registration.LeaderEpoch == registration.LeaderEpoch)
        {
            ApplyAsLeader(leader, registration);
            return false;
        }
        ChangeRole(registration, leads);
        return leads;
    }

    /// <summary>Stops the replica permanently, because it was deleted or reassigned.</summary>
    internal void MarkDeleted()
    {
        _isDeleted = true;
        ChangeRole(Registration, leads: false);
    }

    /// <summary>Notifies the partition's waiters of a change that did not go through the partition.</summary>
    public void NotifyWaiters() => _waiters.Notify(this);

    /// <summary>The outcome of an append; null while it is not known.</summary>
    /// <param name="offset">The offset after its last record.</param>
    /// <param name="leaderEpoch">The epoch.</param>
    /// <param name="isForAll">Whether it needs all in-sync replicas, or only the local flush that flush.messages requires.</param>
    internal ErrorCode? FindOutcome(long offset, int leaderEpoch, bool isForAll = true)
    {
        // Read the role before the offsets, because after a role change the offsets may belong to the next leader's records.
        PartitionRole role = _role;
        long reached = isForAll ? HighWatermark : Log.AcknowledgeableOffset;
        if (role is not LeaderRole || role.Registration.LeaderEpoch != leaderEpoch || !ReferenceEquals(role, _role))
        {
            return ErrorCode.NotLeaderOrFollower;
        }
        if (reached >= offset)
        {
            return isForAll ? role.CheckCommitted(Log) : ErrorCode.None;
        }
        if (role.IsSuspended)
        {
            return ErrorCode.NotLeaderOrFollower;
        }
        return Log.IsFailed || Log.IsFlushRefused ? ErrorCode.KafkaStorageError : null;
    }

    /// <summary>Applies the topic's settings. A lower min.insync.replicas may advance the high watermark.</summary>
    internal void ApplyConfig(LogConfig config)
    {
        Log.Config = config;
        AdvanceHighWatermark();
    }

    /// <summary>Commits the records that no longer wait for a flush or another replica, and notifies the waiters.</summary>
    internal void AdvanceHighWatermark()
    {
        using (BeginWork())
        {
            _role.AdvanceHighWatermark(Log);
        }
        _waiters.Notify(this);
    }

    private void ApplyAsLeader(LeaderRole leader, PartitionRegistration registration)
    {
        leader.ApplyRegistration(registration);
        WaitForWork();
        leader.AllowIsrToGrow();
        leader.AdvanceHighWatermark(Log);
        _waiters.Notify(this);
    }

    private void ChangeRole(PartitionRegistration registration, bool leads)
    {
        // All operations of the previous role must finish before the new role starts.
        _role = new FollowerRole(registration);
        WaitForWork();
        Volatile.Write(ref _settledLeaderEpoch, registration.LeaderEpoch);
        if (leads)
        {
            _wasInSync = true;
            Log.AssignEpoch(registration.LeaderEpoch);
            var leader = new LeaderRole(registration, _environment, Log);
            leader.AdvanceHighWatermark(Log);
            _role = leader;
        }
        // A flush that completed before the new role was published has notified only the follower role.
        AdvanceHighWatermark();
    }

    private Work BeginWork() => new(this);

    private void WaitForWork()
    {
        // An append takes microseconds, so spinning is the cheapest wait.
        Interlocked.MemoryBarrier();
        var spin = default(SpinWait);
        while (Volatile.Read(ref _runningOperations) != 0)
        {
            spin.SpinOnce();
        }
    }

    /// <summary>Counts a running operation. The operation must read the role inside this scope.</summary>
    private readonly ref struct Work
    {
        private readonly Partition _partition;

        public Work(Partition partition)
        {
            _partition = partition;
            Interlocked.Increment(ref partition._runningOperations);
        }

        public void Dispose() => Interlocked.Decrement(ref _partition._runningOperations);
    }
}
