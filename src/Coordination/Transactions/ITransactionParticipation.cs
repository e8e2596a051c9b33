namespace Compat.Coordination.Transactions;

/// <summary>
/// Verifies or adds partitions at a transaction's local or remote coordinator. A leader does this before a transaction's first write to its partition (KIP-890).
/// </summary>
public interface ITransactionParticipation
{
    /// <summary>Adds partitions to a transaction. Clients of version 2 leave that to the partition leader.</summary>
    Task<AddPartitionsResult> AddAsync(PartitionsInTransaction request);

    /// <summary>Finds out whether partitions are part of a transaction.</summary>
    Task<AddPartitionsResult> VerifyAsync(PartitionsInTransaction request);
}
