using Compat.Log;
using Compat.Log.Cleaning;
using Compat.Simulation.Time;

namespace Compat.Simulation.Compaction;

/// <summary>
/// The invariant that the bytes which a cleaner rewrites follow the bytes which were appended. The dirty ratio allows one compaction for a
/// share of new bytes, and a few more remove its tombstones and markers on all replicas. One instance serves one process.
/// </summary>
internal sealed class CompactionEnds(int brokerId)
{
    private const int MaxRunsPerDirtyShare = 8;

    private readonly Dictionary<PartitionLog, Account> _accounts = [];
    private (PartitionLog Log, Account Account)? _running;

    /// <summary>Notes what was appended since the log's last compaction. A log that was loaded or truncated counts as new.</summary>
    public void OnStarted(LogToClean dirty, OffsetMap map)
    {
        if (!_accounts.TryGetValue(dirty.Log, out Account? account) || account.Cuts != dirty.Cuts)
        {
            account = _accounts[dirty.Log] = new Account(dirty.Cuts);
        }

        account.AppendedBytes += Math.Max(0, dirty.Log.Size - account.LastSize);
        account.LastSize = dirty.Log.Size;

        // A small key map needs any number of runs, and each of them makes progress.
        _running = map.LatestOffset + 1 < dirty.MapEnd ? null : (dirty.Log, account);
    }

    /// <summary>Charges a completed compaction to its log.</summary>
    /// <exception cref="SimulationException">The log was rewritten too often.</exception>
    public void OnCompleted(CleanerStats stats)
    {
        if (_running is not var (log, account))
        {
            return;
        }

        account.LastSize = log.Size;
        account.RewrittenBytes += stats.BytesWritten;
        if (account.RewrittenBytes * log.Config.MinCleanableDirtyRatio > MaxRunsPerDirtyShare * account.AppendedBytes)
        {
            throw new SimulationException(
                $"{nameof(CompactionEnds)}: node {brokerId} has rewritten {account.RewrittenBytes} bytes of {log.TopicPartition} for {account.AppendedBytes} appended ones");
        }
    }

    private sealed class Account(int cuts)
    {
        public int Cuts => cuts;

        public long LastSize { get; set; }

        public long AppendedBytes { get; set; }

        public long RewrittenBytes { get; set; }
    }
}
