using Compat.Log.Segments;

namespace Compat.Brokers.Fetching;

/// <summary>The order in which a response lists the aborted transactions among its records.</summary>
/// <remarks>
/// Most clients accept any order. At each record, kafkajs removes at most one transaction from the head of the list, and only if
/// it has begun. Sorted by last offset, as in Kafka, a transaction that has not begun blocks the later entries, and consumers
/// receive their aborted records. Sorted by first offset, a transaction may be removed only after its end, and consumers miss the
/// producer's next committed records. So the entry for each record is the begun transaction that ends first.
/// </remarks>
internal static class AbortedTransactionOrder
{
    /// <summary>Puts aborted transactions in order.</summary>
    /// <param name="aborted">The transactions.</param>
    /// <param name="fetchOffset">The offset of the response's first record.</param>
    public static IReadOnlyList<AbortedTransaction> Of(IReadOnlyList<AbortedTransaction> aborted, long fetchOffset)
    {
        if (aborted.Count < 2)
        {
            return aborted;
        }

        AbortedTransaction[] byFirstOffset = [.. aborted.OrderBy(transaction => transaction.FirstOffset)];
        var begun = new PriorityQueue<AbortedTransaction, long>();
        var ordered = new List<AbortedTransaction>(byFirstOffset.Length);
        int next = 0;
        for (long record = fetchOffset; ordered.Count < byFirstOffset.Length; record++)
        {
            if (begun.Count == 0)
            {
                record = Math.Max(record, byFirstOffset[next].FirstOffset);
            }

            for (; next < byFirstOffset.Length && byFirstOffset[next].FirstOffset <= record; next++)
            {
                begun.Enqueue(byFirstOffset[next], byFirstOffset[next].LastOffset);
            }

            ordered.Add(begun.Dequeue());
        }

        return ordered;
    }
}
