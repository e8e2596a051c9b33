namespace Compat.Coordination.Shares.Delivery;

/// <summary>The dead-letter queue for a share group's undeliverable records (KIP-1191).</summary>
public interface IDeadLetters
{
    /// <summary>Writes a record, or its description, to the group's dead-letter topic. False if the write failed and must be retried.</summary>
    /// <param name="partition">The record's share partition.</param>
    /// <param name="offset">Its offset.</param>
    /// <param name="deliveryCount">How often it was delivered.</param>
    /// <param name="isRejected">True if a member rejected it; false if it reached the delivery limit.</param>
    /// <param name="stopped">Cancelled when this broker stops leading the partition.</param>
    Task<bool> TryWriteAsync(SharePartitionId partition, long offset, int deliveryCount, bool isRejected, CancellationToken stopped);
}
