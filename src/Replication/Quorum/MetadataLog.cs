using System.Runtime.InteropServices;
using Compat.Log;
using Compat.Log.Configuration;
using Compat.Log.Damage;
using Compat.Log.Flushing;
using Compat.Log.Loading;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum.Core;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Replication.Quorum;

/// <summary>The log of the partition <c>__cluster_metadata-0</c>, with its snapshots.</summary>
internal sealed partial class MetadataLog(MetadataQuorumOptions options, LogContext context, PartitionLog log, MetadataSnapshots snapshots, FlushedOffsetFile flushed)
{
    public static TopicPartition TopicPartition { get; } = new(TopicName.ClusterMetadata, 0);

    public MetadataSnapshots Snapshots { get; } = snapshots;

    public string DirectoryPath => log.DirectoryPath;

    public long StartOffset => log.LogStartOffset;

    public long EndOffset => log.LogEndOffset;

    /// <summary>The first offset that is still in a file. A start reads the log from there.</summary>
    public long FirstStoredOffset => log.FirstSegmentOffset;

    /// <summary>Whether the log was longer at its clean close. After a crash, the same signs can come from a power failure that has cost no flushed record.</summary>
    public bool HasLostEnd => options.WasCleanlyShutDown && log.LoadReport.Loss != LogLoss.None;

    /// <summary>Opens or creates the log.</summary>
    public static MetadataLog Open(MetadataQuorumOptions options, LogContext context)
    {
        string directory = Path.Combine(options.LogDirectory, TopicPartition.ToString());
        context.Storage.CreateDirectory(directory);

        // If the directory's entry were lost, the vote stored in it would be lost too.
        context.Storage.FlushDirectory(options.LogDirectory);
        var flushed = new FlushedOffsetFile(context.Storage, directory);
        PartitionLog log = OpenRecords(options, context, directory, flushed.Offset);
        var snapshots = new MetadataSnapshots(context.Storage, directory);
        try
        {
            snapshots.Load(log.FirstSegmentOffset);
        }
        catch (MetadataException)
        {
            log.Abandon();
            throw;
        }
        var metadataLog = new MetadataLog(options, context, log, snapshots, flushed);
        flushed.LimitTo(log.LogEndOffset);
        metadataLog.TruncateToLatestSnapshot();
        return metadataLog;
    }

    /// <summary>True while the appended records cannot be flushed because the disk is full.</summary>
    public bool IsFlushRefused => log.IsFlushRefused;

    /// <summary>Appends batches that have their offsets and epochs.</summary>
    /// <exception cref="StorageFullException">The disk is full; the log is unchanged.</exception>
    /// <exception cref="IOException">The write failed.</exception>
    public void Append(ReadOnlyMemory<byte> batches, int epoch, bool isLeader)
    {
        AppendResult result = isLeader
            ? AppendAsLeader(MemoryMarshal.AsMemory(batches), epoch)
            : log.AppendAsFollower(batches, epoch);
        if (result.ErrorCode == ErrorCode.KafkaStorageError && !log.IsFailed && !log.IsClosed)
        {
            throw new StorageFullException($"The metadata log cannot grow: {result.ErrorMessage}");
        }
        if (result.ErrorCode != ErrorCode.None)
        {
            throw new IOException($"The metadata log refused a batch: {result.ErrorCode}, {result.ErrorMessage}");
        }
    }

    /// <summary>Flushes all appended records to disk.</summary>
    /// <exception cref="StorageFullException">The disk is full; the flush may be retried.</exception>
    /// <exception cref="IOException">The device fails.</exception>
    public void Flush()
    {
        log.Flush();
        flushed.Advance(Math.Min(log.HighWatermark, log.RecoveryPoint));
    }

    /// <inheritdoc cref="PartitionLog.ReplayBatches" path="/exception"/>
    public IEnumerable<RecordBatch> Replay() => log.ReplayBatches(StartOffset);

    public void AdvanceHighWatermark(long offset) => log.AdvanceHighWatermark(offset);

    /// <summary>The first start of an epoch at or after an offset; <see cref="long.MaxValue"/> if there is none.</summary>
    /// <remarks>The log's start counts for the offsets below it, whose epochs are unknown.</remarks>
    public long FindEpochStartFrom(long offset) => log.Epochs
        .Select(entry => entry.StartOffset)
        .FirstOrDefault(start => start > offset || (start == offset && start > StartOffset), long.MaxValue);

    /// <summary>The core's view of the log.</summary>
    public LogIndex Index()
    {
        var index = new LogIndex(StartOffset, EndOffset, log.Epochs, Snapshots.Earliest, Snapshots.Latest);

        // A killed process leaves records that are readable but not durable.
        index.Flushed(Math.Max(StartOffset, log.RecoveryPoint));
        return index;
    }

    /// <summary>Truncates the log to an offset, which must be the start of a batch.</summary>
    public void TruncateTo(long offset)
    {
        log.TruncateTo(offset);
        flushed.LimitTo(log.LogEndOffset);
    }

    /// <summary>Adds a piece to the temporary file of a snapshot that is fetched; position 0 begins it.</summary>
    public void StoreSnapshotPiece(OffsetAndEpoch id, long position, ReadOnlyMemory<byte> bytes)
    {
        using IStorageFile file = context.Storage.Open(FetchedPath(id), position == 0 ? StorageOpenMode.Truncate : StorageOpenMode.Existing);
        file.Write(bytes.Span, position);
    }

    /// <summary>
    /// Verifies a fetched snapshot, makes it durable under its name, and restarts the log after it.
    /// </summary>
    /// <returns>The voters of the snapshot.</returns>
    /// <exception cref="MetadataException">It is damaged, and nothing has changed.</exception>
    public VoterSet InstallSnapshot(OffsetAndEpoch id)
    {
        var reader = new SnapshotFileReader(context.Storage, FetchedPath(id));
        VoterSet voters = ControlRecords.Apply(VoterSet.Empty, reader.Header());
        // Enumerating the records checks every batch, and that the footer is there.
        _ = reader.Records().LongCount();
        long size;
        using (IStorageFile file = context.Storage.Open(FetchedPath(id), StorageOpenMode.Existing))
        {
            file.Flush();
            size = file.Length;
        }
        context.Storage.Rename(FetchedPath(id), Snapshots.PathOf(id));
        context.Storage.FlushDirectory(DirectoryPath);
        Snapshots.OnFrozen(id, size);
        Snapshots.DeleteOldest(_ => true);
        log.TruncateFullyAndStartAt(id.Offset);
        return voters;
    }

    /// <summary>Deletes a partly fetched snapshot.</summary>
    public void DiscardSnapshot(OffsetAndEpoch id) => context.Storage.DeleteFile(FetchedPath(id));

    /// <summary>Starts a snapshot. Freezing it deletes obsolete data and calls <paramref name="onCreated"/>.</summary>
    public SnapshotFileWriter CreateSnapshot(
        OffsetAndEpoch id, long lastContainedLogTimestampMs, VoterSet voters, Action<OffsetAndEpoch> onCreated) => new(
            context.Storage,
            DirectoryPath,
            id,
            lastContainedLogTimestampMs,
            voters,
            context.Time,
            (frozen, size) =>
            {
                try
                {
                    OnFrozen(frozen, size);
                }
                finally
                {
                    // The snapshot exists even if there is no disk space for a new segment.
                    onCreated(frozen);
                }
            });

    /// <summary>Starts a new segment, unless the active one is empty.</summary>
    /// <exception cref="IOException">The device fails or is full.</exception>
    public void Roll() => log.Roll();

    /// <summary>Deletes the older snapshots, and the records that the newest one contains.</summary>
    /// <exception cref="IOException">The device fails or is full.</exception>
    public void DeleteBeforeLatestSnapshot()
    {
        Snapshots.DeleteOldest(_ => true);
        DeleteRecordsBefore(Snapshots.Latest!.Value);
        context.Storage.FlushDirectory(DirectoryPath);
    }

    /// <summary>Closes the files without a write.</summary>
    public void Abandon() => log.Abandon();

    public void Close()
    {
        if (log.IsFailed)
        {
            log.Abandon();
            return;
        }
        try
        {
            log.Close();
        }
        catch (StorageFullException)
        {
            // The files are closed and have all records; the next start rebuilds everything else.
        }
        catch (DirectoryNotFoundException)
        {
            // The directory was removed, which the node has already logged.
        }
    }

    private static PartitionLog OpenRecords(MetadataQuorumOptions options, LogContext context, string directory, long flushedOffset)
    {
        try
        {
            return PartitionLog.Open(context, directory, new LogLoadOptions
            {
                Owner = options.LogOwner,
                TopicPartition = TopicPartition,
                TopicId = Uuid.One,
                Config = ConfigOf(options),

                // Truncating a voter's log could lose committed records, and leave partition logs without a topic. Other nodes fetch them again.
                IsDamageRefused = options.CanBeVoter,
                LastStop = options.WasCleanlyShutDown ? LastStop.Flushed : LastStop.Crash,
                IsReadWhole = true,
                FlushedOffset = flushedOffset,
            });
        }
        catch (LogDamagedException damage) when (!options.HasOtherCopies)
        {
            throw new LogDamagedException(
                $"{damage.Message} The only controller of a cluster then forgets all later changes, and the logs of later topics are kept as -stray; a backup of the "
                + "node may lose less.");
        }
    }

    private AppendResult AppendAsLeader(Memory<byte> batches, int epoch)
    {
        FlushMarks.Write(batches.Span, log.RecoveryPoint);
        return log.AppendAsLeader(batches, epoch, AppendOrigin.RaftLeader);
    }

    private string FetchedPath(OffsetAndEpoch id) => Path.Combine(DirectoryPath, SnapshotFileNames.FetchedName(id));

    private void OnFrozen(OffsetAndEpoch id, long size)
    {
        Snapshots.OnFrozen(id, size);
        if (id != OffsetAndEpoch.Bootstrap)
        {
            // Roll, so that the previous segment can be deleted whole once this snapshot is the oldest.
            log.Roll();
            Clean();
        }
    }

    private void Clean()
    {
        long oldestMs = context.Time.GetUtcNow().ToUnixTimeMilliseconds() - options.MaxRetentionMs;
        OffsetAndEpoch? start = Snapshots.DeleteOldest(oldest =>
            (options.MaxRetentionBytes >= 0 && log.Size + Snapshots.Size > options.MaxRetentionBytes)
            || (options.MaxRetentionMs >= 0 && IsOlder(oldest, oldestMs)));
        if (start is { } snapshot)
        {
            DeleteRecordsBefore(snapshot);
        }
    }

    private void DeleteRecordsBefore(OffsetAndEpoch snapshot)
    {
        log.DeleteRecordsBefore(snapshot.Offset);
        log.DeleteOldSegments();
    }

    // An unreadable snapshot counts as old, and a newer one exists.
    private bool IsOlder(OffsetAndEpoch snapshot, long timestampMs)
    {
        try
        {
            return Snapshots.Read(snapshot).Snapshot.LastContainedLogTimestampMs < timestampMs;
        }
        catch (Exception e) when (e is MetadataException or FileNotFoundException)
        {
            return true;
        }
    }

    /// <summary>Completes an interrupted snapshot installation by removing the log that the snapshot replaces.</summary>
    private void TruncateToLatestSnapshot()
    {
        if (Snapshots.Latest is { } latest && latest.CompareTo(new OffsetAndEpoch(EndOffset, Math.Max(log.LatestEpoch, 0))) > 0)
        {
            log.TruncateFullyAndStartAt(latest.Offset);
        }
    }

    private static LogConfig ConfigOf(MetadataQuorumOptions options) => LogConfig.Default with
    {
        SegmentBytes = options.SegmentBytes,
        SegmentMs = options.SegmentMs,
        MaxMessageBytes = MetadataBatchCodec.MaxBatchBytes + RecordBatch.HeaderSize,
        RetentionBytes = -1,
        RetentionMs = -1,
    };
}
