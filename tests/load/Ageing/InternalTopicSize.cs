using System.Buffers.Binary;
using Compat.Wire.Records;

namespace Compat.Load.Ageing;

/// <summary>The segments of an internal topic, and their limit: twice the live state, plus 1 MiB for each partition in use.</summary>
internal sealed record InternalTopicSize(long Bytes, long LimitBytes)
{
    public const string ShareState = "__share_group_state";

    private const long ActiveSegmentBytes = 1 << 20;
    private const int MinRecordOverheadBytes = 7;
    private const short ShareSnapshotKind = 0;

    public bool IsWithinLimit => Bytes <= LimitBytes;

    public static InternalTopicSize Of(string topic, FileInfo[] files)
    {
        var segments = files
            .Where(file => file is { Extension: ".log", Length: > 0 } && file.Directory!.Name.StartsWith(topic, StringComparison.Ordinal))
            .OrderBy(file => file.Name, StringComparer.Ordinal)
            .Select(file => (Folder: file.DirectoryName, Batches: ReadBatches(file)))
            .ToList();
        var limit = segments.GroupBy(segment => segment.Folder, segment => segment.Batches).Sum(partition => (2 * LiveBytes(topic, partition)) + ActiveSegmentBytes);
        return new InternalTopicSize(segments.Sum(segment => (long)segment.Batches.Length), limit);
    }

    // Zeros can follow the batches of an active segment.
    private static ReadOnlyMemory<byte> ReadBatches(FileInfo segment)
    {
        var bytes = File.ReadAllBytes(segment.FullName);
        var end = 0;
        while (bytes.AsSpan(end).ContainsAnyExcept((byte)0) && RecordBatch.TryReadSize(bytes.AsSpan(end), out var size) && size <= bytes.Length - end)
        {
            end += size;
        }

        return bytes.AsMemory(0, end);
    }

    // The markers, and the last record of each key with its batch's header. Of share state, only snapshots and tombstones count.
    private static long LiveBytes(string topic, IEnumerable<ReadOnlyMemory<byte>> segments)
    {
        long markerBytes = 0;
        Dictionary<string, (long Batch, long Bytes)> latest = [];
        foreach (var segment in segments)
        {
            foreach (var batch in new RecordBatches(segment))
            {
                if (batch.IsControl)
                {
                    markerBytes += batch.SizeInBytes;
                    continue;
                }

                foreach (var record in batch.Records())
                {
                    if (topic != ShareState || BinaryPrimitives.ReadInt16BigEndian(record.Key) == ShareSnapshotKind)
                    {
                        latest[Convert.ToHexString(record.Key)] = (batch.BaseOffset, record.Key.Length + record.Value.Length + MinRecordOverheadBytes);
                    }
                }
            }
        }

        return markerBytes + latest.Values.GroupBy(record => record.Batch).Sum(batch => RecordBatch.HeaderSize + batch.Sum(record => record.Bytes));
    }
}
