using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Coordination.Transactions;

/// <summary>Tells partitions how a transaction ended.</summary>
public interface ITransactionMarkers
{
    /// <summary>
    /// Has the leaders of partitions append the marker that ends a transaction. Completes when all have it; a partition that has no leader now is
    /// waited for, one that was deleted needs none. To write a marker twice does no harm.
    /// </summary>
    /// <param name="end">The marker.</param>
    /// <param name="partitions">The partitions of the transaction.</param>
    /// <param name="onWritten">Called for each partition as soon as it has the marker, on any thread.</param>
    /// <param name="cancellation">Stops the attempts.</param>
    Task WriteAsync(TransactionEnd end, IReadOnlyCollection<TopicPartition> partitions, Action<TopicPartition> onWritten, CancellationToken cancellation);
}
