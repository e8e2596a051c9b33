using System.Buffers;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Wire.Records;

namespace Compat.Replication.Quorum;

/// <summary>Writes a snapshot to a temporary file, flushes and renames it, and flushes the directory. So the final name always refers to a complete snapshot.</summary>
internal sealed class SnapshotFileWriter : IMetadataSnapshotWriter
{
    /// <summary>Bytes after which a batch is closed and written.</summary>
    private const int BatchBytes = 1024 * 1024;

    private readonly IStorage _storage;
    private readonly string _directory;
    private readonly OffsetAndEpoch _id;
    private readonly TimeProvider _time;
    private readonly Action<OffsetAndEpoch, long> _onFrozen;
    private readonly ArrayBufferWriter<byte> _scratch = new();
    private readonly IStorageFile _file;
    private long _position;
    private long _nextOffset;
    private bool _isFrozen;

    public SnapshotFileWriter(
        IStorage storage,
        string directory,
        OffsetAndEpoch id,
        long lastContainedLogTimestampMs,
        VoterSet voters,
        TimeProvider time,
        Action<OffsetAndEpoch, long> onFrozen)
    {
        _storage = storage;
        _directory = directory;
        _id = id;
        _time = time;
        _onFrozen = onFrozen;
        _file = storage.Open(PartialPath, StorageOpenMode.Truncate);
        try
        {
            Write(ControlRecords.SnapshotHeader(id.Epoch, NowMs, lastContainedLogTimestampMs, voters));
        }
        catch (IOException)
        {
            // The caller has no writer to dispose yet.
            Dispose();
            throw;
        }
    }

    private string PartialPath => Path.Combine(_directory, SnapshotFileNames.PartialName(_id));

    private long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <inheritdoc/>
    public void Append(IEnumerable<MetadataRecord> records)
    {
        // All records get one timestamp, because Apache Kafka's controllers exit if a record's timestamp differs from its batch's.
        long timestampMs = NowMs;
        RecordBatchBuilder? batch = null;
        try
        {
            foreach (MetadataRecord record in records)
            {
                batch ??= new RecordBatchBuilder { BaseOffset = _nextOffset, PartitionLeaderEpoch = _id.Epoch };
                MetadataBatchCodec.Append(batch, timestampMs, record, _scratch);
                if (batch.UncompressedSize >= BatchBytes)
                {
                    Write(batch.Build());
                    batch.Dispose();
                    batch = null;
                }
            }
            if (batch is not null)
            {
                Write(batch.Build());
            }
        }
        finally
        {
            batch?.Dispose();
        }
    }

    /// <inheritdoc/>
    public void Freeze()
    {
        Write(ControlRecords.SnapshotFooter(_nextOffset, _id.Epoch, NowMs));
        _file.Flush();
        _file.Dispose();
        _storage.Rename(PartialPath, Path.Combine(_directory, SnapshotFileNames.Name(_id)));
        if (_id != OffsetAndEpoch.Bootstrap)
        {
            // The bootstrap snapshot is written again if its name is lost before the first vote or record, which flush the directory.
            _storage.FlushDirectory(_directory);
        }
        _isFrozen = true;
        _onFrozen(_id, _position);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (!_isFrozen)
        {
            _file.Dispose();
            _storage.DeleteFile(PartialPath);
        }
    }

    private void Write(byte[] batch)
    {
        _file.Write(batch, _position);
        _position += batch.Length;
        _nextOffset = new RecordBatch(batch).NextOffset;
    }
}
