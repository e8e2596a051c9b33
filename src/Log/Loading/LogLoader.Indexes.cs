using System.Runtime.InteropServices;
using Compat.Log.Producers;
using Compat.Log.Segments;

namespace Compat.Log.Loading;

/// <summary>
/// Rebuilds lost transaction indexes of the segments that need no crash recovery. A read cannot notice such a loss, and would expose
/// aborted records. Unlike crash recovery, this never truncates the log.
/// </summary>
internal sealed partial class LogLoader
{
    private void VerifyIndexesBefore(int end)
    {
        ProducerStates? producers = null;
        for (int index = FloorIndex(StoredStartOffset); index < end; index++)
        {
            Segment segment = _segments[index];
            if (!segment.WasIndexMissing && segment.TransactionIndex.Verify())
            {
                WriteUnlessFull(segment.TransactionIndex.Persist);
                producers = null;
                continue;
            }

            if (producers is null)
            {
                producers = new ProducerStates();
                ProducerReplay.Load(producers, Snapshots, CollectionsMarshal.AsSpan(_segments), segment.BaseOffset, context);
            }

            RebuildTransactionIndex(segment, producers, index + 1 < _segments.Count ? _segments[index + 1].BaseOffset : null);
            WriteUnlessFull(() => StoreIndexes(segment));
        }
    }

    private void RebuildTransactionIndex(Segment segment, ProducerStates producers, long? nextBaseOffset)
    {
        List<AbortedTransaction> aborted = [];
        segment.ForEachBatch(nextBaseOffset ?? long.MaxValue, batch =>
        {
            PassDamage(segment, producers, batch.BaseOffset);
            if (ProducerReplay.Apply(producers, batch, appendedMs: 0) is { } transaction)
            {
                aborted.Add(transaction);
            }
        });

        if (nextBaseOffset is { } end)
        {
            PassDamage(segment, producers, end);
        }

        // This releases the ended transactions, which would otherwise accumulate over the whole log.
        producers.OnHighWatermark(producers.EndOffset);
        if (segment.TransactionIndex.Replace(CollectionsMarshal.AsSpan(aborted)))
        {
            LogMessages.TransactionIndexRebuilt(context.Logger, segment);
        }
    }

    // The offset index comes last, because its absence makes the next start repeat an interrupted rebuild.
    private void StoreIndexes(Segment segment)
    {
        segment.TransactionIndex.Persist();
        if (!segment.TransactionIndex.IsEmpty)
        {
            segment.TransactionIndex.Flush();
            context.Storage.FlushDirectory(folder.Path);
        }

        if (!segment.WasIndexMissing)
        {
            return;
        }

        segment.EnsureIndexesLoaded();
        if (segment != _segments[^1])
        {
            segment.OnBecomeInactive();
        }
    }
}
