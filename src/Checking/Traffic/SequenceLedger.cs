using System.Collections.Concurrent;
using Compat.Checking.Histories;

namespace Compat.Checking.Traffic;

/// <summary>
/// Finds batches that reuse the sequence number of other records. Kafka acknowledges such a batch as a retry, and does not append it.
/// It is thread-safe, and holds no more batches than the brokers do.
/// </summary>
internal sealed class SequenceLedger(Timeline timeline)
{
    private readonly ConcurrentDictionary<BatchSequence, List<int>> _appended = new();

    public void OnAcknowledged(WrittenBatch batch)
    {
        if (batch.Sequence is not { } sequence)
        {
            return;
        }

        List<int> dropped = [.. batch.Inputs.Except(_appended.GetOrAdd(sequence, batch.Inputs))];
        if (dropped.Count > 0)
        {
            string text = $"That Produce reused sequence number {sequence.First}, so {batch.Partition} dropped it as a retry.";
            timeline.Add(StepKind.Dropped, text, inputs: dropped);
        }
    }
}
