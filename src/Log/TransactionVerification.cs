namespace Compat.Log;

/// <summary>A question to the transaction coordinator: whether a partition is part of a producer's transaction.</summary>
public sealed class TransactionVerification(long producerId, short producerEpoch, bool raisesEpoch)
{
    internal long ProducerId => producerId;

    internal short ProducerEpoch => producerEpoch;

    /// <summary>Whether every transaction of the producer has an epoch of its own.</summary>
    internal bool RaisesEpoch => raisesEpoch;

    internal bool IsVerified { get; set; }

    /// <summary>How many requests wait for an answer. One that fails must not take the answer of another away, as of a client that has asked again.</summary>
    internal int Questions { get; set; }

    /// <summary>The one of another epoch of the same producer; null if there is none.</summary>
    internal TransactionVerification? Next { get; set; }
}
