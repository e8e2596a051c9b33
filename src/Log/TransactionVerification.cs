namespace Compat.Log;

/// <summary>A check with the transaction coordinator of whether a partition is part of a producer's transaction.</summary>
public sealed class TransactionVerification(long producerId, short producerEpoch, bool bumpsEpoch)
{
    internal long ProducerId => producerId;

    internal short ProducerEpoch => producerEpoch;

    /// <summary>Whether the producer's epoch is bumped with every transaction.</summary>
    internal bool BumpsEpoch => bumpsEpoch;

    internal bool IsVerified { get; set; }

    /// <summary>The number of requests that wait for the result. A failed one must not remove the entry that another needs, such as a retry.</summary>
    internal int Questions { get; set; }

    /// <summary>The verification of another epoch of the same producer, or null.</summary>
    internal TransactionVerification? Next { get; set; }
}
