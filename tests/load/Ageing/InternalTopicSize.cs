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
            .ToList();
        var limit = segments.GroupBy(file => file.DirectoryName).Sum(partition => (2 * LiveBytes(topic, partition)) + ActiveSegmentBytes);
        return new InternalTopicSize(segments.Sum(file => file.Length), limit);
    }

    // The markers, and the last record of each key with its batch's header. Of share state, only snapshots and tombstones count.
    private static long LiveBytes(string topic, IEnumerable<FileInfo> segments)
    {
        long markerBytes = 0;
        Dictionary<string, (long Batch, long Bytes)> latest = [];
        foreach (var segment in segments)
        {
            foreach (var batch in new RecordBatches(File.ReadAllBytes(segment.FullName)))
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
