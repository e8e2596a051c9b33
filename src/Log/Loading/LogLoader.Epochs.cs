using Compat.Log.Damage;
using Compat.Log.Epochs;
using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Log.Loading;

/// <summary>
/// Compares the leader epochs with the batches, because Kafka's file has no room for a checksum. A leader with a wrong epoch would make its
/// followers truncate committed records. The check reads only the end of each segment, and the headers around each epoch's start.
/// </summary>
internal sealed partial class LogLoader
{
    private readonly List<(long Offset, int Epoch)> _segmentEnds = [];

    // Recovery adapts the epochs to the batches, also to a changed one.
    private EpochEntry[] _storedEpochs = [];

    private bool TryReadEnd(Segment segment, out long nextOffset)
    {
        bool isWhole = segment.TryReadNextOffset(out nextOffset, out int epoch);
        if (isWhole && segment.Size > 0)
        {
            _segmentEnds.Add((nextOffset - 1, epoch));
        }

        return isWhole;
    }

    // The epochs of a segment are flushed after its roll, although its records may have been flushed before.
    private bool LacksEpochsBefore(int index) =>
        _segments[index].BaseOffset == options.RecoveryPoint && _segmentEnds is [.., (var offset, >= 0 and var epoch)]
        && offset == options.RecoveryPoint - 1 && Epochs.EpochFor(offset) != epoch;

    private void CheckEpochs()
    {
        if (options.IsReadWhole || !HasSuspectEpoch())
        {
            return;
        }

        List<EpochRun> found = ReadEpochRuns();
        List<EpochRun> runs = WithoutWrongBatches(found);
        bool hasWrongBatch = runs.Count < found.Count;
        List<EpochRun> refuted = hasWrongBatch ? FindRefutedByFile(found) : [];
        if (refuted.Count > 0)
        {
            runs = WithoutWrongBatches([.. found.Except(refuted)]);
            _segments.ForEach(segment => segment.Verified.Clear());
        }

        bool isFileWrong = runs.Exists(run => Contradicts(run.FirstOffset, run.Epoch) || Contradicts(run.LastOffset, run.Epoch));

        // Epochs go back when older metadata is restored. The file then omits earlier ones, as a cache of the batches does.
        if (isFileWrong && refuted.Count == 0 && Fill(new LeaderEpochCache(context.Storage, folder), found).Entries.SequenceEqual(Epochs.Entries))
        {
            return;
        }

        // The epoch of a batch has no checksum either. Where the two disagree, only another replica is sure to be right.
        if (options.HasOtherReplicas && (hasWrongBatch || (isFileWrong && _storedEpochs.Length > 0)))
        {
            NoteLoss(LogLoss.Middle);
        }

        if (isFileWrong)
        {
            Fill(Epochs, runs);
            LogMessages.EpochsRebuilt(context.Logger, folder.File(LogFiles.Epochs.Name));
        }
    }

    // The file and the next batch agree against such a batch.
    private List<EpochRun> FindRefutedByFile(List<EpochRun> found) =>
        [.. found.SkipLast(1).Where((run, index) => run.IsOneBatch && StoredEpochOf(run.FirstOffset) == found[index + 1].Epoch)];

    private int StoredEpochOf(long offset) =>
        _storedEpochs.Where(entry => entry.StartOffset <= offset).Select(entry => entry.Epoch).LastOrDefault(RecordBatch.NoPartitionLeaderEpoch);

    private LeaderEpochCache Fill(LeaderEpochCache epochs, List<EpochRun> runs)
    {
        epochs.Clear();
        runs.ForEach(run => epochs.Assign(run.Epoch, run.FirstOffset));
        epochs.TruncateFromStart(LogStartOffset);
        return epochs;
    }

    private bool HasSuspectEpoch() =>
        _segmentEnds.Exists(end => Contradicts(end.Offset, end.Epoch))
        || Epochs.Entries.Any(entry => entry.StartOffset > LogStartOffset && ContradictsAround(entry.StartOffset));

    private bool ContradictsAround(long offset)
    {
        for (int index = FloorIndex(offset - 1); index < _segments.Count; index++)
        {
            List<RecordBatchHeader> headers = _segments[index].ReadHeadersAround(offset);
            if (headers.Exists(header => Contradicts(header.BaseOffset, header.PartitionLeaderEpoch) || Contradicts(header.LastOffset, header.PartitionLeaderEpoch)))
            {
                return true;
            }

            if (headers is [.., var last] && last.BaseOffset >= offset)
            {
                return false;
            }
        }

        return false;
    }

    private bool Contradicts(long offset, int epoch) => epoch >= 0 && offset >= LogStartOffset && offset < NextOffset && Epochs.EpochFor(offset) != epoch;

    private List<EpochRun> ReadEpochRuns()
    {
        List<EpochRun> runs = [];
        foreach (Segment segment in _segments.Skip(FloorIndex(LogStartOffset)).Where(segment => segment.Size > 0))
        {
            segment.ForEachBatch(NextOffset, batch =>
            {
                // A changed base offset must not move an epoch.
                bool isInOrder = batch.LastOffset < NextOffset && (runs.Count == 0 || batch.BaseOffset > runs[^1].LastOffset);
                if (batch.PartitionLeaderEpoch < 0 || !isInOrder)
                {
                    return;
                }

                if (runs is [.., var last] && last.Epoch == batch.PartitionLeaderEpoch)
                {
                    runs[^1] = last with { LastOffset = batch.LastOffset, IsOneBatch = false };
                }
                else
                {
                    runs.Add(new EpochRun(batch.PartitionLeaderEpoch, batch.BaseOffset, batch.LastOffset, IsOneBatch: true));
                }
            });
        }

        return runs;
    }

    // A single batch whose epoch is out of order between two others has changed itself.
    private static List<EpochRun> WithoutWrongBatches(List<EpochRun> found)
    {
        List<EpochRun> runs = [.. found];
        for (int index = runs.Count - 1; index >= 0; index--)
        {
            int before = index > 0 ? runs[index - 1].Epoch : int.MinValue;
            int after = index + 1 < runs.Count ? runs[index + 1].Epoch : int.MaxValue;
            if (runs[index] is { IsOneBatch: true, Epoch: var epoch } && before <= after && (epoch < before || epoch > after))
            {
                runs.RemoveAt(index);
            }
        }

        return runs;
    }

    /// <summary>Adjacent intact batches of one epoch.</summary>
    private readonly record struct EpochRun(int Epoch, long FirstOffset, long LastOffset, bool IsOneBatch);
}
