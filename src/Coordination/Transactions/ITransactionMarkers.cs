using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Coordination.Transactions;

/// <summary>Writes the commit or abort markers of transactions.</summary>
public interface ITransactionMarkers
{
    /// <summary>
    /// Makes the partitions' leaders append a transaction's marker, and completes when all have it. It waits for partitions without a leader and skips deleted ones.
    /// Duplicate markers are harmless.
    /// </summary>
    /// <param name="end">The marker.</param>
    /// <param name="partitions">The partitions of the transaction.</param>
    /// <param name="onWritten">Called for each partition as soon as it has the marker, on any thread.</param>
    /// <param name="cancellation">Stops the attempts.</param>
    Task WriteAsync(TransactionEnd end, IReadOnlyCollection<TopicPartition> partitions, Action<TopicPartition> onWritten, CancellationToken cancellation);
}
