using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Saving;

/// <summary>
/// The batches that a partition's log had at one moment. They stay readable until this is disposed, even if retention, compaction or a deletion
/// removes their segments.
/// </summary>
public sealed class FrozenLog : IDisposable
{
    private const int ChunkBytes = 256 << 10;

    private readonly List<FrozenSegment> _segments;

    // The location of the current batch of the enumeration.
    private FrozenSegment? _segment;
    private int _position;

    internal FrozenLog(int nodeId, TopicPartition partition, Uuid topicId, long startOffset, List<FrozenSegment> segments)
    {
        NodeId = nodeId;
        Partition = partition;
        TopicId = topicId;
        StartOffset = startOffset;
        _segments = segments;
    }

    /// <summary>The broker that has this replica.</summary>
    public int NodeId { get; }

    /// <summary>The log's partition.</summary>
    public TopicPartition Partition { get; }

    /// <summary>The topic's id; zero if the directory does not record it.</summary>
    public Uuid TopicId { get; }

    /// <summary>The log start offset. It may lie inside the first batch.</summary>
    public long StartOffset { get; }

    /// <summary>The id of a stopped broker's log directory; zero for an open log.</summary>
    public Uuid DirectoryId { get; internal init; }

    /// <summary>The size of its segments.</summary>
    public long Bytes => _segments.Sum(segment => (long)segment.Size);

    /// <summary>Whether an enumeration has missed records. A write at the end that a kill has interrupted does not count.</summary>
    public bool IsDamaged { get; private set; }

    /// <summary>Whether damage has taken the log start offset, so that the batches may include deleted records.</summary>
    public bool IsStartUnknown { get; internal set; }

    /// <summary>The offset that the batches must reach; 0 if it is unknown.</summary>
    internal long KnownEndOffset { get; init; }

    /// <summary>Whether bytes that are no batch may follow the last one, as after a kill.</summary>
    internal bool MayBeTorn { get; init; }

    /// <summary>The intact batches from the start offset on. A batch is valid until the next one is read.</summary>
    /// <exception cref="IOException">The device fails, or the log was truncated.</exception>
    public IEnumerable<RecordBatch> Batches() => BatchesFrom(StartOffset);

    /// <summary>The intact batches from an offset on. Below the start offset, those are deleted ones whose segment still exists.</summary>
    /// <inheritdoc cref="Batches" path="/exception"/>
    public IEnumerable<RecordBatch> BatchesFrom(long offset)
    {
        long next = 0;
        bool hasSkipped = false;
        foreach (FrozenSegment segment in _segments)
        {
            using IStorageFile file = segment.Open();
            using BatchReader reader = new(file, 0, segment.Size, ChunkBytes);
            while (reader.MoveNext())
            {
                RecordBatch batch = reader.Current;
                if (reader.Verify(segment.BaseOffset) is not null || batch.BaseOffset < next)
                {
                    hasSkipped = true;
                    continue;
                }

                IsDamaged |= hasSkipped;
                next = batch.NextOffset;
                if (next > offset)
                {
                    _segment = segment;
                    _position = reader.Position;
                    yield return batch;
                }
            }

            if (reader.Problem is not null)
            {
                // No batch follows an interrupted write.
                hasSkipped = true;
                IsDamaged |= BatchFinder.Find(file, reader.NextPosition + 1, segment.Size, next, segment.BaseOffset + int.MaxValue) >= 0;
            }
        }

        IsDamaged |= hasSkipped && !MayBeTorn;
        IsDamaged |= Math.Max(next, StartOffset) < KnownEndOffset;
    }

    /// <summary>Checks all batches, and returns the runs of intact ones by ascending offset.</summary>
    /// <inheritdoc cref="Batches" path="/exception"/>
    public List<BatchRun> FindRuns(CancellationToken cancellation)
    {
        List<BatchRun> runs = [];
        foreach (RecordBatch batch in Batches())
        {
            cancellation.ThrowIfCancellationRequested();
            if (runs.Count == 0 || !runs[^1].EndsAt(_segment!, _position))
            {
                runs.Add(new BatchRun(_segment!, _position, batch.BaseOffset));
            }

            runs[^1].Add(batch);
        }

        return runs;
    }

    /// <inheritdoc/>
    public void Dispose() => _segments.ForEach(segment => segment.Dispose());
}
