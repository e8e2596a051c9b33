using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Partitions;

/// <summary>The role of this broker in a partition in one leader epoch.</summary>
internal abstract class PartitionRole(PartitionRegistration registration)
{
    private volatile PartitionRegistration _registration = registration;
    private volatile bool _isSuspended;

    /// <summary>Whether this is a leader that refuses clients, because it may have a successor.</summary>
    public bool IsSuspended
    {
        get => _isSuspended;
        set => _isSuspended = value;
    }

    /// <summary>The newest registration of the role's leader epoch.</summary>
    public PartitionRegistration Registration
    {
        get => _registration;
        protected set => _registration = value;
    }

    /// <summary>Appends to the log as the leader, if the role may.</summary>
    public abstract AppendResult Append(
        PartitionLog log, Memory<byte> batches, short requiredAcks, AppendOrigin origin, short transactionVersion, bool mayAwaitOtherBroker);

    /// <summary>Advances the high watermark to the lowest log end offset in the ISR; true if it moved.</summary>
    public abstract bool AdvanceHighWatermark(PartitionLog log);

    /// <summary>The error for an acks=all append that all in-sync replicas have, or None.</summary>
    public abstract ErrorCode CheckCommitted(PartitionLog log);

    /// <summary>The result of an append to a replica that does not lead.</summary>
    public static AppendResult NotLeading(PartitionLog log) =>
        Failed(log, ErrorCode.NotLeaderOrFollower, ErrorCodes.Message(ErrorCode.NotLeaderOrFollower));

    protected static AppendResult Failed(PartitionLog log, ErrorCode code, string message) => AppendResult.Failed(code, message, log.LogStartOffset);
}

/// <summary>Another broker leads, or none, or this broker is not registered yet.</summary>
internal sealed class FollowerRole(PartitionRegistration registration) : PartitionRole(registration)
{
    public override AppendResult Append(
        PartitionLog log, Memory<byte> batches, short requiredAcks, AppendOrigin origin, short transactionVersion, bool mayAwaitOtherBroker) =>
        NotLeading(log);

    public override bool AdvanceHighWatermark(PartitionLog log) => false;

    public override ErrorCode CheckCommitted(PartitionLog log) => ErrorCode.NotLeaderOrFollower;
}
