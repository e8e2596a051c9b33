using Compat.Log;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum.Core;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Replication.Quorum;

/// <content>
/// Reads the log and its snapshots. The leader verifies what it serves, because a follower has no way to report what it rejects.
/// </content>
internal sealed partial class MetadataLog
{
    /// <summary>The batches from an offset to the end of the log as it is now. They end early if a fetched snapshot replaces the log.</summary>
    /// <exception cref="MetadataException">A batch is missing or unreadable.</exception>
    public IEnumerable<RecordBatch> ReadBatches(long fromOffset)
    {
        // Only committed records are safe from a concurrent truncation.
        long committed = log.HighWatermark;
        long next = fromOffset;
        foreach (RecordBatch batch in log.ReadBatches(fromOffset))
        {
            if (batch.BaseOffset > next)
            {
                break;
            }
            next = batch.NextOffset;
            yield return batch;
        }

        // A fetched snapshot is registered before it replaces the log, and ends beyond the committed records.
        bool isReplaced = next < StartOffset || Snapshots.Latest?.Offset > committed;
        if (next < committed && !isReplaced)
        {
            throw DamageAt(next, "the batch is missing or has a broken header");
        }
    }

    /// <summary>Reads whole and intact batches from an offset below the log's end, at least one.</summary>
    /// <exception cref="MetadataException">The first batch is damaged.</exception>
    public ReadOnlyMemory<byte> Read(long fromOffset, int maxBytes)
    {
        string problem;
        try
        {
            using LogReadResult result = log.Read(fromOffset, maxBytes, FetchIsolation.LogEnd, minOneBatch: true);
            ReadOnlyMemory<byte> records = result.Records.Memory;
            if (IntactLength(records, fromOffset) is > 0 and int length)
            {
                return records[..length];
            }
            problem = result.ErrorCode == ErrorCode.KafkaStorageError ? "the segment cannot be read" : "the batch is missing, or has a wrong checksum or a broken header";
        }
        catch (IOException e) when (e is not StorageFullException)
        {
            problem = $"the segment is cut short or cannot be read ({e.Message})";
        }

        // A snapshot has replaced records that were just deleted, and the next response names it.
        return fromOffset < StartOffset ? ReadOnlyMemory<byte>.Empty : throw DamageAt(fromOffset, problem);
    }

    /// <summary>Fills a response with its chunk of the snapshot, or with an error. The whole snapshot is verified before its first chunk.</summary>
    /// <exception cref="MetadataException">The snapshot is damaged.</exception>
    public FetchSnapshotReply ReadSnapshot(FetchSnapshotReply answer)
    {
        if (Snapshots.SizeOf(answer.SnapshotId) is not { } size)
        {
            return answer with { Error = ErrorCode.SnapshotNotFound };
        }
        if (answer.Position < 0 || answer.Position >= size)
        {
            return answer with { Error = ErrorCode.PositionOutOfRange };
        }
        string path = Snapshots.PathOf(answer.SnapshotId);
        try
        {
            if (answer.Position == 0)
            {
                new SnapshotFileReader(context.Storage, path).Verify();
            }
            using IStorageFile file = context.Storage.Open(path, StorageOpenMode.Existing);
            byte[] bytes = new byte[Math.Min(size - answer.Position, Math.Max(1, answer.MaxBytes))];
            return file.Read(bytes, answer.Position) == bytes.Length
                ? answer with { Size = size, Bytes = bytes }
                : throw MetadataException.OfDamage($"The snapshot {path} is cut short.");
        }
        catch (FileNotFoundException) when (Snapshots.SizeOf(answer.SnapshotId) is null)
        {
            // A newer snapshot has just replaced it.
            return answer with { Error = ErrorCode.SnapshotNotFound };
        }
        catch (IOException e) when (e is not StorageFullException)
        {
            throw MetadataException.OfDamage($"The snapshot {path} cannot be read ({e.Message}).");
        }
    }

    // The checksum covers neither a batch's offset nor its epoch.
    private int IntactLength(ReadOnlyMemory<byte> records, long fromOffset)
    {
        int length = 0;
        long next = fromOffset;
        foreach (RecordBatch batch in MetadataBatchCodec.IntactBatches(records))
        {
            bool continues = batch.BaseOffset == next || (length == 0 && IsWithin(batch, fromOffset));
            if (!continues || batch.PartitionLeaderEpoch != log.EpochForOffset(next))
            {
                break;
            }
            next = batch.NextOffset;
            length += batch.SizeInBytes;
        }
        return length;
    }

    // Tells a fetch from the middle of a batch from a batch whose offset was lowered: only the former also has the previous record.
    private bool IsWithin(RecordBatch batch, long offset) => batch.BaseOffset < offset && offset > StartOffset
        && log.ReadBatches(offset - 1).Take(1).Any(previous => previous.Header == batch.Header);

    private MetadataException DamageAt(long offset, string problem) =>
        MetadataException.OfDamage($"The metadata log in {DirectoryPath} is damaged at offset {offset}: {problem}.");
}
