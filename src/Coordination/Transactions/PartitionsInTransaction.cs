using Compat.Wire;

namespace Compat.Coordination.Transactions;

/// <summary>Partitions that a producer is about to write to in its transaction.</summary>
/// <param name="TransactionalId">The transactional id.</param>
/// <param name="ProducerId">The producer's id.</param>
/// <param name="ProducerEpoch">Its epoch.</param>
/// <param name="Partitions">The partitions.</param>
/// <param name="ClientVersion">The version of the transaction protocol that the client speaks.</param>
public sealed record PartitionsInTransaction(
    string TransactionalId, long ProducerId, short ProducerEpoch, IReadOnlyCollection<TopicPartition> Partitions, short ClientVersion = 0)
{
    /// <summary>How long the request may wait for the last transaction to end, ms.</summary>
    public int MaxWaitMs { get; init; } = WaitingRequest.MaxWaitMs;
}

/// <summary>Whether partitions are part of a transaction.</summary>
/// <param name="Error">The error for all partitions, or None.</param>
/// <param name="Missing">Those that are not part of it.</param>
public sealed record AddPartitionsResult(ErrorCode Error, IReadOnlyCollection<TopicPartition> Missing)
{
    /// <summary>A result that applies to all partitions.</summary>
    public AddPartitionsResult(ErrorCode error)
        : this(error, [])
    {
    }

    /// <summary>The error of one partition.</summary>
    public ErrorCode Of(TopicPartition partition) =>
        Error != ErrorCode.None ? Error : Missing.Contains(partition) ? ErrorCode.TransactionAbortable : ErrorCode.None;
}
