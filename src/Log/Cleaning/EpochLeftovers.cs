using Compat.Log.Epochs;
using Compat.Wire.Records;

namespace Compat.Log.Cleaning;

/// <summary>
/// Finds the empty batches that version 0.9.0 keeps at the start of each leader epoch, and asks for one compaction that removes them.
/// Some clients fail at those batches, and an idle log would keep them for good. Not thread-safe.
/// </summary>
internal sealed class EpochLeftovers(LogContext context)
{
    private readonly Dictionary<PartitionLog, Search> _searches = [];

    /// <summary>Looks at the committed epochs that are new since the last call. A follower can copy such batches at any time.</summary>
    public void Find(IEnumerable<PartitionLog> logs)
    {
        foreach (PartitionLog closed in _searches.Keys.Where(log => log.IsClosed).ToList())
        {
            _searches.Remove(closed);
        }

        foreach (PartitionLog log in logs.Where(log => log.LatestEpoch > 0))
        {
            context.Try(log, () => Check(log));
        }
    }

    /// <summary>Whether the clean part has such a batch. For one in the dirty part, <see cref="LogToClean.IsRequested"/> tells.</summary>
    public bool IsDue(LogToClean dirty) => _searches.GetValueOrDefault(dirty.Log)?.NeedlessBelow <= dirty.FirstDirtyOffset && dirty.CoversCleanPart;

    /// <summary>Forgets the batches that a compaction has passed.</summary>
    public void OnCleaned(PartitionLog log)
    {
        if (_searches.TryGetValue(log, out Search? search))
        {
            search.EmptyBatches.RemoveAll(batch => batch.NextOffset <= log.Cleaning.FirstDirtyOffset);
            search.NeedlessBelow = null;
        }
    }

    private static long? FindNeedlessEnd(PartitionLog log, List<RecordBatchHeader> batches, long highWatermark)
    {
        if (batches.Count == 0)
        {
            return null;
        }

        Dictionary<long, LastRecord> lastRecords = log.LastRecordsOfActiveProducers();
        return batches.Where(batch => !CleanerFilter.KeepsEmpty(batch, lastRecords, highWatermark)).Max(batch => (long?)batch.NextOffset);
    }

    private void Check(PartitionLog log)
    {
        int cuts = log.Cuts;
        if (!_searches.TryGetValue(log, out Search? search) || search.Cuts != cuts)
        {
            search = _searches[log] = new Search(cuts);
        }

        long highWatermark = log.HighWatermark;
        foreach (EpochEntry entry in log.Epochs.Where(entry => entry.Epoch > search.LastEpoch && entry.StartOffset < highWatermark))
        {
            if (log.FindHeaderFrom(entry.StartOffset) is { RecordCount: 0 } empty)
            {
                search.EmptyBatches.Add(empty);
            }

            search.LastEpoch = entry.Epoch;
        }

        search.NeedlessBelow = FindNeedlessEnd(log, search.EmptyBatches, highWatermark);
        if (search.NeedlessBelow is { } end)
        {
            log.Tombstones.Request(end);
        }
    }

    private sealed class Search(int cuts)
    {
        public int Cuts => cuts;

        /// <summary>The last epoch that was looked at. Epoch 0 has left no batch.</summary>
        public int LastEpoch { get; set; }

        /// <summary>Each may still be needed, as a producer's last batch or as the log's end.</summary>
        public List<RecordBatchHeader> EmptyBatches { get; } = [];

        /// <summary>The offset after the last of them that a compaction would remove; null if there is none.</summary>
        public long? NeedlessBelow { get; set; }
    }
}
