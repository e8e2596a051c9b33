using System.Collections.Immutable;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Coordination.Transactions;

/// <summary>The state of a transactional id: its producer, and its open or last transaction. Each transition is one method here and one record.</summary>
internal sealed record TransactionState
{
    /// <summary>The transaction protocol whose commits and aborts raise the producer's epoch (KIP-890).</summary>
    public const short EpochBumpVersion = 2;

    /// <summary>The last epoch that a producer is given. The one above is kept for fencing it.</summary>
    public const short LastEpoch = short.MaxValue - 1;

    private const long NoTimestamp = -1;

    /// <summary>No partitions, and the order of those that are added.</summary>
    public static readonly ImmutableSortedSet<TopicPartition> NoPartitions = ImmutableSortedSet.Create<TopicPartition>(Comparer<TopicPartition>.Create(Compare));

    /// <summary>The id under which the producer writes.</summary>
    public required long ProducerId { get; init; }

    /// <summary>The producer id before the last change. It differs from <see cref="ProducerId"/> if its epochs were exhausted.</summary>
    public long PreviousProducerId { get; init; } = RecordBatch.NoProducerId;

    /// <summary>The producer id that follows once the transaction is complete; none while epochs are left.</summary>
    public long NextProducerId { get; init; } = RecordBatch.NoProducerId;

    /// <summary>The producer's epoch. A producer with a lower one is fenced.</summary>
    public required short ProducerEpoch { get; init; }

    /// <summary>
    /// The producer's epoch before it requested the current one, which allows a retry after a lost response. None if another process took over the transactional id.
    /// </summary>
    public short PreviousEpoch { get; init; } = RecordBatch.NoProducerEpoch;

    /// <summary>How long a transaction may be open, ms.</summary>
    public required int TimeoutMs { get; init; }

    /// <summary>The transaction's status.</summary>
    public TransactionStatus Status { get; init; }

    /// <summary>The partitions of the transaction, sorted so that runs are deterministic. Empty once all have their marker.</summary>
    public ImmutableSortedSet<TopicPartition> Partitions { get; init; } = NoPartitions;

    /// <summary>When the transaction began, ms since 1970; -1 before the first.</summary>
    public long StartMs { get; init; } = NoTimestamp;

    /// <summary>When the last record was decided, ms since 1970.</summary>
    public required long LastUpdateMs { get; init; }

    /// <summary>The version of the transaction protocol in which the client opened or ended the transaction.</summary>
    public short ClientVersion { get; init; }

    /// <summary>
    /// Whether a part of a transaction of this epoch is lost. It lasts until the next epoch, because the coordinator cannot tell which of
    /// the epoch's transactions the producer is in.
    /// </summary>
    public bool IsCommitForbidden { get; init; }

    /// <summary>True if no transaction is open or ending.</summary>
    public bool IsOver => Status is TransactionStatus.Empty or TransactionStatus.CompleteCommit or TransactionStatus.CompleteAbort;

    /// <summary>True while the transaction's markers are being written.</summary>
    public bool IsEnding => Status is TransactionStatus.PrepareCommit or TransactionStatus.PrepareAbort;

    /// <summary>True if the producer id has no further epoch for a client.</summary>
    public bool IsEpochExhausted => ProducerEpoch >= LastEpoch;

    /// <summary>The state of a new producer.</summary>
    public static TransactionState New(long producerId, int timeoutMs, long nowMs) => new()
    {
        ProducerId = producerId,
        PreviousProducerId = producerId,
        ProducerEpoch = 0,
        TimeoutMs = timeoutMs,
        LastUpdateMs = nowMs,
    };

    /// <summary>Gives the producer its next epoch, in which no transaction is open.</summary>
    /// <param name="previousEpoch">The epoch that the same process had; none for another process.</param>
    /// <param name="timeoutMs">How long its transactions may be open.</param>
    /// <param name="nowMs">The time.</param>
    public TransactionState NextEpoch(short previousEpoch, int timeoutMs, long nowMs) =>
        Begin(ProducerId, (short)(ProducerEpoch + 1), previousEpoch, timeoutMs, nowMs);

    /// <summary>Gives the producer a new id, because the epochs of the current one are exhausted.</summary>
    public TransactionState NextProducer(long producerId, short previousEpoch, int timeoutMs, long nowMs) =>
        Begin(producerId, epoch: 0, previousEpoch, timeoutMs, nowMs);

    /// <summary>Repeats the current id and epoch for a producer that missed the response.</summary>
    public TransactionState SameEpoch(int timeoutMs, long nowMs) =>
        Begin(ProducerId, ProducerEpoch, PreviousEpoch, timeoutMs, nowMs) with { IsCommitForbidden = IsCommitForbidden };

    /// <summary>Ends a producer id without an open transaction. No client has the new epoch, and the next one gets another producer id.</summary>
    public TransactionState Retire(long nowMs) => Begin(ProducerId, short.MaxValue, RecordBatch.NoProducerEpoch, TimeoutMs, nowMs);

    /// <summary>Adds partitions to the transaction, and opens one if necessary.</summary>
    public TransactionState Add(IEnumerable<TopicPartition> partitions, short clientVersion, long nowMs) => this with
    {
        PreviousProducerId = ProducerId,
        Status = TransactionStatus.Ongoing,
        Partitions = Partitions.Union(partitions),
        StartMs = IsOver ? nowMs : StartMs,
        LastUpdateMs = nowMs,
        ClientVersion = clientVersion,
    };

    /// <summary>Decides the transaction's result, which is final.</summary>
    /// <param name="isCommitted">True for a commit, false for an abort.</param>
    /// <param name="clientVersion">The version of the protocol.</param>
    /// <param name="isFenced">Whether the producer is fenced. Before protocol version 2, only fencing raises the epoch.</param>
    /// <param name="nextProducerId">The next producer id if the current one's epochs are exhausted.</param>
    /// <param name="nowMs">The time.</param>
    public TransactionState Prepare(bool isCommitted, short clientVersion, bool isFenced, long nextProducerId, long nowMs)
    {
        bool isBumped = isFenced || clientVersion >= EpochBumpVersion;
        return this with
        {
            PreviousProducerId = ProducerId,
            NextProducerId = nextProducerId,
            ProducerEpoch = isBumped && ProducerEpoch < short.MaxValue ? (short)(ProducerEpoch + 1) : ProducerEpoch,
            PreviousEpoch = clientVersion >= EpochBumpVersion ? ProducerEpoch : isFenced ? RecordBatch.NoProducerEpoch : PreviousEpoch,
            Status = isCommitted ? TransactionStatus.PrepareCommit : TransactionStatus.PrepareAbort,
            IsCommitForbidden = IsCommitForbidden && !isBumped,

            // A client of version 2 may abort without knowing whether anything was written.
            StartMs = IsOver ? nowMs : StartMs,
            LastUpdateMs = nowMs,
            ClientVersion = clientVersion,
        };
    }

    /// <summary>Whether a producer has the id and epoch that follow once the transaction is complete.</summary>
    public bool IsFollowedBy(long producerId, short epoch) =>
        Complete(LastUpdateMs) is var next && (next.ProducerId, next.ProducerEpoch) == (producerId, epoch);

    /// <summary>The state after all markers are written.</summary>
    public TransactionState Complete(long nowMs)
    {
        bool isReplaced = NextProducerId != RecordBatch.NoProducerId;
        return this with
        {
            PreviousProducerId = ProducerId,
            ProducerId = isReplaced ? NextProducerId : ProducerId,
            NextProducerId = RecordBatch.NoProducerId,
            ProducerEpoch = isReplaced ? (short)0 : ProducerEpoch,
            Status = Status == TransactionStatus.PrepareCommit ? TransactionStatus.CompleteCommit : TransactionStatus.CompleteAbort,
            Partitions = NoPartitions,
            LastUpdateMs = nowMs,
        };
    }

    private static int Compare(TopicPartition one, TopicPartition other) =>
        string.CompareOrdinal(one.Topic, other.Topic) is not 0 and var order ? order : one.Partition.CompareTo(other.Partition);

    private TransactionState Begin(long producerId, short epoch, short previousEpoch, int timeoutMs, long nowMs) => new()
    {
        ProducerId = producerId,
        PreviousProducerId = ProducerId,
        ProducerEpoch = epoch,
        PreviousEpoch = previousEpoch,
        TimeoutMs = timeoutMs,
        LastUpdateMs = nowMs,
    };
}
