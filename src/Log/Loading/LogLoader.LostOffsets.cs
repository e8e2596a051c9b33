using System.Runtime.InteropServices;
using Compat.Log.Damage;
using Compat.Log.Files;
using Compat.Log.Producers;
using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Log.Loading;

/// <summary>Keeps the offsets of each loss for readers, which cannot tell a hole from compaction, or see a former end or a lost marker.</summary>
internal sealed partial class LogLoader
{
    // The search for each batch reads up to a megabyte.
    private const int MaxInspectedBatches = 1_000;

    private bool _hasCutEnd;
    private bool _hasLostFlushedEnd;
    private bool _hasUnreadableEnds;
    private bool _hasUnreadableResults;

    /// <summary>The ranges before the end that the log lacks.</summary>
    public List<LostOffsets> Holes { get; } = [];

    /// <summary>
    /// The ends that the log of a coordinator or of the registry has lost. Only the start that truncates a log sees such a loss, and the
    /// process may end before a replay has reacted to it.
    /// </summary>
    public List<LostOffsets> LostEnds { get; private set; } = [];

    public UnknownResults UnknownResults { get; } = new(context, folder, options.TopicPartition);

    private void ReadLostOffsets(LogDirectoryContent content)
    {
        _hasUnreadableResults = content.Has(LogFiles.UnknownResults.Name) && !UnknownResults.TryLoad();
        if (content.Has(LogFiles.LostEnds.Name))
        {
            List<LostOffsets>? stored = LostOffsetsFile.Read(LogFiles.LostEnds, context.Storage, folder);
            _hasUnreadableEnds = stored is null;
            LostEnds = stored ?? [];
        }
    }

    // Call it when the end and the producers are known.
    private void CompleteLostOffsets()
    {
        if (_hasUnreadableEnds)
        {
            LogMessages.LossesUnreadable(context.Logger, folder.File(LogFiles.LostEnds.Name));
            KeepLostEnd(new LostOffsets(NextOffset, LostOffsets.UnknownEnd));
        }

        if (_hasUnreadableResults)
        {
            LogMessages.LossesUnreadable(context.Logger, folder.File(LogFiles.UnknownResults.Name));
            UnknownResults.Add(LogStartOffset, NextOffset);
        }

        foreach (LostOffsets hole in Holes.Where(hole => hole.From > _segments[0].BaseOffset && hole.To <= NextOffset))
        {
            ProducerStates before = new();
            ProducerReplay.Load(before, Snapshots, CollectionsMarshal.AsSpan(_segments), hole.From, context);
            DoubtOpenTransactions(before, hole.To);
        }

        // A replica gets the lost markers again from its leader.
        if (_hasLostFlushedEnd && !options.HasOtherReplicas)
        {
            DoubtOpenTransactions(Producers, NextOffset);
        }

        // Another replica can tell the results, so this one must be copied again, also after a restart.
        if (options.HasOtherReplicas && UnknownResults.FindFrom(LogStartOffset) is not null)
        {
            NoteLoss(LogLoss.Middle);
        }
    }

    // Call it before the batch at an offset is applied, or with the end of the segment.
    private void PassDamage(Segment segment, ProducerStates producers, long offset)
    {
        if (segment.HasKnownDamage && segment.MayHaveLostMarker(producers.EndOffset, offset))
        {
            DoubtOpenTransactions(producers, offset);
        }
    }

    // A coordinator writes only its latest marker again. The producer's next marker would decide a transaction that has lost an earlier one.
    private void DoubtCutTransactions(Segment segment, InvalidEnd end, Segment[] following)
    {
        bool hasLaterBatches = end.IsFollowedByBatch || following.Length > 0;
        if (options.HasOtherReplicas || !options.WasEachMarkerFlushed || !hasLaterBatches || Producers.FirstInTransaction is null)
        {
            return;
        }

        // The damaged batch can be the marker itself.
        IEnumerable<RecordBatchHeader> cut = segment.ReadInvalidHeader(end) is { IsControl: true } marker ? [marker] : [];
        if (HasFlushedMarker(cut.Concat(FindBatchesAfter(segment, end, following).Take(MaxInspectedBatches))))
        {
            DoubtOpenTransactions(Producers, end.NextOffset);
        }
    }

    // A producer continues only after the flush of its marker, which has also covered all earlier bytes. So no power failure explains the cut.
    private static bool HasFlushedMarker(IEnumerable<RecordBatchHeader> batches)
    {
        HashSet<long> ended = [];
        foreach (RecordBatchHeader batch in batches)
        {
            if (batch.IsControl)
            {
                ended.Add(batch.ProducerId);
            }
            else if (batch.IsTransactional && ended.Contains(batch.ProducerId))
            {
                return true;
            }
        }

        return false;
    }

    private void DoubtOpenTransactions(ProducerStates producers, long lossEnd)
    {
        if (producers.FirstInTransaction is { } open)
        {
            UnknownResults.Add(open.TransactionFirstOffset, lossEnd);
        }
    }

    private void KeepMissing(long from, long to, LogLoss loss)
    {
        if (loss == LogLoss.Middle)
        {
            Holes.Add(new LostOffsets(from, to));
            return;
        }

        _hasLostFlushedEnd = true;

        // After a crash, the log may have been longer than its checkpoint. A cut end has noted how much longer.
        KeepLostEnd(new LostOffsets(from, options.IsDurable || _hasCutEnd ? to : LostOffsets.UnknownEnd));
    }

    // Call it before the truncation, which removes the evidence. No header of these bytes can be trusted, so their size gives the limit.
    private void KeepCutEnd(InvalidEnd end, InvalidBytes invalid, Segment[] following)
    {
        // Zeros alone are what every active log ends with.
        if (invalid.Length == 0 && following.Length == 0)
        {
            return;
        }

        (long first, int bytes) = following is [.., var last] ? (last.BaseOffset, last.Size) : (end.NextOffset, invalid.Length);
        _hasCutEnd = true;
        KeepLostEnd(new LostOffsets(end.NextOffset, first + (bytes / RecordBatch.HeaderSize) + 1, IsCertain: false));
    }

    private void KeepLostEnd(LostOffsets lost)
    {
        if (!Config.KeepsLostEnds || LostEnds.Contains(lost))
        {
            return;
        }

        // An earlier loss must stay before the records that will follow this one.
        LostEnds = [.. LostEnds.Select(earlier => earlier with { From = Math.Min(earlier.From, lost.From) }), lost];
        WriteUnlessFull(() => LostOffsetsFile.Write(LogFiles.LostEnds, context.Storage, folder, LostEnds));
    }
}
