using Compat.Log.Checkpoints;
using Compat.Log.Cleaning;
using Compat.Log.Configuration;
using Compat.Log.Damage;
using Compat.Log.Epochs;
using Compat.Log.Files;
using Compat.Log.Flushing;
using Compat.Log.Loading;
using Compat.Log.Producers;
using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log;

/// <summary>
/// The log of one partition: segments in a directory, with batches appended at the end and read by offset. Invariant: <c>LogStartOffset
/// &lt;= LastStableOffset &lt;= HighWatermark &lt;= LogEndOffset</c>.
/// </summary>
/// <remarks>
/// Thread-safe. Every change holds the log's lock. Reads take no lock, because the end offset, high watermark, segments and indexes are
/// published atomically. The end offset is published last, after the records are in the file, and the high watermark never passes it.
/// </remarks>
public sealed partial class PartitionLog
{
    private readonly LogContext _context;
    private readonly LogFolder _folder;
    private readonly Lock _lock = new();

    // Taken before _lock while closed segments are removed or replaced, which can be slow.
    private readonly Lock _maintenanceLock = new();
    private readonly LeaderEpochCache _epochs;
    private readonly Func<long, int> _epochFor;
    private readonly ProducerStates _producers;
    private readonly ProducerSnapshots _snapshots;
    private readonly LogFlusher _flusher;
    private readonly LogRetention _retention;

    // Published atomically and read without the lock.
    private SegmentList _segments;
    private LogOffsetMetadata _end;
    private LogOffsetMetadata _highWatermark;
    private LogOffsetMetadata? _firstUnstable;
    private long _logStartOffset;
    private int _cuts;
    private LogConfig _config;
    private bool _isClosed;
    private bool _isFailed;

    private PartitionLog(LogContext context, LogFolder folder, LogLoadOptions options)
    {
        LogLoader loaded = new(context, folder, options);
        try
        {
            loaded.Load();
        }
        catch (LogDamagedException)
        {
            // The owner may move the directory, which Windows refuses while a file is open.
            Array.ForEach(loaded.Segments, segment => segment.Records.Close());
            throw;
        }

        _context = context;
        _folder = folder;
        CleaningLimit = new CleaningLimit(this, context, folder);
        _retention = new LogRetention(context, folder);
        Owner = options.Owner;
        TopicPartition = options.TopicPartition;
        TopicId = loaded.TopicId;
        LoadReport = loaded.Report;
        Damage = new LogDamage(this, context, folder, [.. loaded.Holes], [.. loaded.LostEnds], loaded.UnknownResults);
        folder.OnUnreadable = offset => Damage.Suspect(offset);
        Roster = new SegmentRoster(this, context, folder, loaded.Roster);
        _hasOtherReplicas = options.HasOtherReplicas;
        _config = options.Config;
        _epochs = loaded.Epochs;
        _epochFor = _epochs.EpochFor;
        _producers = loaded.Producers;
        _snapshots = loaded.Snapshots;
        _segments = new SegmentList(loaded.Segments);
        _logStartOffset = loaded.LogStartOffset;

        // A killed process leaves its removals of segments and its checkpoint unflushed, so a power cut can still undo this start offset.
        long durableStart = options.IsDurable ? _logStartOffset : 0;
        StoredStart = new StoredStart(this, context, folder, loaded.StartCopy, durableStart, loaded.StoredStartOffset);
        _flusher = new LogFlusher(this, context, folder, _lock, _epochs, _snapshots, options.IsReadWhole)
        {
            // Deleted records need a flush too, because recovery reads them and ends the log at a torn one.
            RecoveryPoint = Math.Max(loaded.RecoveryPoint, _segments.First.BaseOffset),
            NeedsRewrite = loaded.NeedsRewrite,
        };
        Cleaning = new CleaningProgress(this, context, folder, loaded.CleanedOffset, loaded.ConfirmedOffset);
        _end = new LogOffsetMetadata(loaded.NextOffset, _segments.Active.BaseOffset, _segments.Active.Size);
        _highWatermark = options.HighWatermark >= loaded.NextOffset
            ? _end
            : new LogOffsetMetadata(Math.Max(options.HighWatermark, _logStartOffset));
        _producers.OnHighWatermark(_highWatermark.Offset);
        UpdateFirstUnstable();

        // A log that has lost its end writes those segments again.
        Roster.Drop(_segments.Active.BaseOffset, long.MaxValue);
        _flusher.Begin(loaded.ConfirmedSegment);
        _flusher.ScheduleIfUnflushed();
    }

    /// <summary>Opens the log in a directory, or creates it if the directory is missing or empty.</summary>
    /// <param name="context">The services that all logs share.</param>
    /// <param name="directory">The partition's directory.</param>
    /// <param name="options">The log's settings and checkpointed offsets.</param>
    /// <exception cref="IOException">The device fails, or the directory has unreadable content.</exception>
    public static PartitionLog Open(LogContext context, string directory, LogLoadOptions options) => new(context, new LogFolder(directory), options);

    /// <summary>The log's partition.</summary>
    public TopicPartition TopicPartition { get; }

    /// <summary>The topic's id; zero if the directory does not record it.</summary>
    public Uuid TopicId { get; private set; }

    /// <summary>Keeps the checkpoints of the log; null for a log without any.</summary>
    internal ILogOwner? Owner { get; }

    /// <summary>The services that all logs share.</summary>
    internal LogContext Context => _context;

    /// <summary>The log directory, which has one device.</summary>
    internal string DeviceDirectory => _flusher.DeviceDirectory;

    /// <summary>What the disk has of the log start offset.</summary>
    internal StoredStart StoredStart { get; }

    /// <summary>What is known of the log's damage.</summary>
    internal LogDamage Damage { get; }

    /// <summary>The segments that the next start must find.</summary>
    internal SegmentRoster Roster { get; }

    /// <inheritdoc cref="LogLoadOptions.IsReadWhole"/>
    internal bool IsReadWhole => _flusher.IsReadWhole;

    /// <summary>Keeps the records that this replica gives up.</summary>
    internal RecordKeeper Keeper => new(this, _context, _folder);

    /// <summary>Taken before <see cref="WriteLock"/> while closed segments are removed or replaced.</summary>
    internal Lock MaintenanceLock => _maintenanceLock;

    /// <summary>The log end offset with its position.</summary>
    internal LogOffsetMetadata End => Volatile.Read(ref _end);

    /// <summary>What was found when the log was opened.</summary>
    internal LoadReport LoadReport { get; }

    /// <summary>The directory, which is moved aside when the log is deleted.</summary>
    public string DirectoryPath => _folder.Path;

    /// <summary>The first readable offset. Records below it are deleted or await deletion.</summary>
    public long LogStartOffset => Volatile.Read(ref _logStartOffset);

    /// <summary>The offset that the next record will get.</summary>
    public long LogEndOffset => Volatile.Read(ref _end).Offset;

    /// <summary>The offset below which records are committed and visible to consumers.</summary>
    public long HighWatermark => Volatile.Read(ref _highWatermark).Offset;

    /// <summary>The offset below which every record is committed or aborted; at most the high watermark.</summary>
    public long LastStableOffset
    {
        get
        {
            // Read the high watermark first. Otherwise a transaction could begin, and the high watermark pass its first record, between the
            // two reads.
            long highWatermark = HighWatermark;
            LogOffsetMetadata? unstable = Volatile.Read(ref _firstUnstable);
            return unstable is not null && unstable.Offset < highWatermark ? unstable.Offset : highWatermark;
        }
    }

    /// <summary>The offset below which the log is known to be durable. Crash recovery reads the records above it.</summary>
    public long RecoveryPoint => _flusher.RecoveryPoint;

    /// <summary>The bytes of all segments, without indexes.</summary>
    public long Size => Volatile.Read(ref _segments).Size;

    /// <summary>The number of segments, at least 1.</summary>
    public int SegmentCount => Volatile.Read(ref _segments).Count;

    /// <summary>The latest leader epoch that has an offset in this log, or -1.</summary>
    public int LatestEpoch => _epochs.Latest;

    /// <summary>The start offset of each leader epoch, in ascending order.</summary>
    public IReadOnlyList<EpochEntry> Epochs => _epochs.Entries;

    /// <summary>Whether the log was closed or deleted. It then rejects all operations.</summary>
    public bool IsClosed => Volatile.Read(ref _isClosed);

    /// <summary>
    /// Whether the log's device failed. The log then rejects writes, because the content of its files is unknown. A full disk is not a
    /// failure.
    /// </summary>
    public bool IsFailed => Volatile.Read(ref _isFailed);

    /// <summary>The current settings. A change applies from the next append or retention check. <c>flush.ms</c> also applies to existing records.</summary>
    public LogConfig Config
    {
        get => Volatile.Read(ref _config);
        set
        {
            Volatile.Write(ref _config, value);
            if (value.FlushMs < long.MaxValue)
            {
                _flusher.ScheduleIfUnflushed();
            }
        }
    }

    /// <summary>
    /// Advances the high watermark, at most to the log end offset and the acknowledgeable offset. If a flush is needed first, this requests
    /// it, and the caller retries after <see cref="OnFlushed"/>.
    /// </summary>
    /// <param name="offset">The offset below which all in-sync replicas have every record.</param>
    /// <returns>Whether it moved.</returns>
    public bool AdvanceHighWatermark(long offset)
    {
        long acknowledgeable = AcknowledgeableOffset;
        if (offset > acknowledgeable)
        {
            _flusher.RequestFlush();
            offset = acknowledgeable;
        }

        // The common case for a partition without followers, whose high watermark has already advanced.
        if (offset <= HighWatermark)
        {
            return false;
        }

        lock (_lock)
        {
            LogOffsetMetadata end = _end;
            LogOffsetMetadata next = offset >= end.Offset ? end : new LogOffsetMetadata(offset);
            if (next.Offset <= _highWatermark.Offset)
            {
                return false;
            }

            SetHighWatermark(next);
            return true;
        }
    }

    /// <summary>Records that a leader epoch starts at the log end offset (KIP-101).</summary>
    public void AssignEpoch(int leaderEpoch)
    {
        lock (_lock)
        {
            _epochs.Assign(leaderEpoch, LogEndOffset);
        }
    }

    /// <summary>Writes the topic id to a directory that lacks it, as after a power failure. Kafka would not open the log without it.</summary>
    internal void AssignTopicId(Uuid topicId)
    {
        string path = _folder.File(LogFiles.TopicId.Name);
        PartitionMetadataFile.Write(_context.Storage, path, topicId);
        _context.Storage.FlushFile(path);
        TopicId = topicId;
    }

    internal void ThrowIfClosed() => ObjectDisposedException.ThrowIf(IsClosed, this);

    /// <summary>Takes the log offline, because its device has failed.</summary>
    internal void Fail(Exception exception)
    {
        Volatile.Write(ref _isFailed, true);
        Owner?.OnFailure(this, exception);
    }

    /// <summary>Name, directory and offsets, for log lines.</summary>
    public override string ToString() =>
        $"{TopicPartition} in {_folder} [{LogStartOffset}, {LogEndOffset}), high watermark {HighWatermark}";

    // The caller holds the lock, or the log is not shared yet.
    private void SetHighWatermark(LogOffsetMetadata metadata)
    {
        // Publish the high watermark before completing its transactions. A reader in between sees the older, lower last stable offset.
        Volatile.Write(ref _highWatermark, metadata);
        _producers.OnHighWatermark(metadata.Offset);
        UpdateFirstUnstable();
    }

    private void UpdateFirstUnstable()
    {
        long offset = _producers.FirstUnstableOffset;
        if (offset < 0)
        {
            Volatile.Write(ref _firstUnstable, null);
        }
        else if (_firstUnstable?.Offset != Math.Max(offset, _logStartOffset))
        {
            Volatile.Write(ref _firstUnstable, new LogOffsetMetadata(Math.Max(offset, _logStartOffset)));
        }
    }
}
