namespace Compat.Coordination.Transactions;

/// <summary>A coordinator's statement about a transaction that is open in a partition. Brokers exchange these numbers.</summary>
internal enum TransactionVerdict : sbyte
{
    /// <summary>The coordinator is unavailable, or is still writing markers.</summary>
    Undecided = 0,

    /// <summary>The coordinator will end it.</summary>
    Alive = 1,

    /// <summary>The coordinator has the producer, and will not end this transaction.</summary>
    Lost = 2,

    /// <summary>None of the searched partitions of <c>__transaction_state</c> has the producer.</summary>
    UnknownProducer = 3,

    /// <summary>The broker does not know the question, or does not let this broker ask it.</summary>
    Refused = 4,
}
