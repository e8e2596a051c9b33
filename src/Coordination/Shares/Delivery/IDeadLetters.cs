namespace Compat.Coordination.Shares.Delivery;

/// <summary>Where records go that a share group has given up (KIP-1191).</summary>
public interface IDeadLetters
{
    /// <summary>Writes a record, or what is known of it, to the group's dead-letter topic. False if that cannot be now.</summary>
    /// <param name="partition">Where the record is.</param>
    /// <param name="offset">Its offset.</param>
    /// <param name="deliveryCount">How often it was delivered.</param>
    /// <param name="isRejected">Whether a member has rejected it, rather than tried it too often.</param>
    /// <param name="stopped">Cancelled when somebody else leads the partition.</param>
    Task<bool> TryWriteAsync(SharePartitionId partition, long offset, int deliveryCount, bool isRejected, CancellationToken stopped);
}
