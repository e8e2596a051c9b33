using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Seeding.Sources;

/// <summary>
/// Writes whole batches to a partition's leader, from which the followers copy them. It checks checksums and the order of offsets, and none of the
/// rules for producers: size limits, timestamps, sequence numbers, keys of compacted topics. One thread at a time may use it.
/// </summary>
public sealed class PartitionFiller
{
    private const int WriteBackBytes = 16 * 1024 * 1024;

    private readonly Partition _leader;
    private readonly Partition[] _replicas;
    private readonly bool _isEphemeral;
    private long _startOffset;
    private long _unflushedBytes;

    internal PartitionFiller(Partition leader, Partition[] replicas, bool isEphemeral)
    {
        (_leader, _replicas, _isEphemeral) = (leader, replicas, isEphemeral);
    }

    /// <summary>The offset after the last batch.</summary>
    public long EndOffset => _leader.Log.LogEndOffset;

    /// <summary>Appends batches with their own offsets, which may leave gaps. Their leader epoch is replaced in place.</summary>
    /// <exception cref="SeedException">A batch is damaged or begins below <see cref="EndOffset"/>, or the disk fails.</exception>
    public void Append(Memory<byte> batches)
    {
        AppendResult result = _leader.AppendLoaded(batches);
        if (result.ErrorCode != ErrorCode.None)
        {
            throw Failure(result.ErrorMessage ?? $"{result.ErrorCode}");
        }

        Array.ForEach(_replicas, replica => replica.Log.DeferFlushOfSeedData(EndOffset));
        if (!_isEphemeral && (_unflushedBytes += batches.Length) >= WriteBackBytes)
        {
            _unflushedBytes = 0;
            Array.ForEach(_replicas, replica => replica.Log.StartFlush());
        }
    }

    /// <summary>Appends batches at <see cref="EndOffset"/>. Their base offsets are replaced in place.</summary>
    /// <inheritdoc cref="Append" path="/exception"/>
    public void AppendAtEnd(Memory<byte> batches)
    {
        long offset = EndOffset;
        for (Span<byte> rest = batches.Span; !rest.IsEmpty;)
        {
            RecordBatchHeader header = RecordBatchHeader.Read(rest);
            RecordBatchPatch.SetBaseOffset(rest, offset);
            offset += header.LastOffsetDelta + 1L;
            rest = rest[(int)header.SizeInBytes..];
        }

        Append(batches);
    }

    /// <summary>Sets the log start offset, at any time. It may lie inside a batch or above the last one. The default is 0.</summary>
    public void StartAt(long offset) => _startOffset = Math.Max(_startOffset, offset);

    /// <summary>Raises <see cref="EndOffset"/> to an offset with an empty batch, as compaction leaves one. A lower offset changes nothing.</summary>
    public void EndAt(long offset)
    {
        if (offset > EndOffset)
        {
            byte[] batch = new byte[RecordBatch.HeaderSize];
            new RecordBatchHeader
            {
                BaseOffset = offset - 1,
                BatchLength = RecordBatch.HeaderSize - RecordBatch.LogOverhead,
                Magic = 2,
                BaseTimestamp = RecordBatch.NoTimestamp,
                MaxTimestamp = RecordBatch.NoTimestamp,
                ProducerId = RecordBatch.NoProducerId,
                ProducerEpoch = -1,
                BaseSequence = RecordBatch.NoSequence,
            }.Write(batch);
            RecordBatchPatch.UpdateCrc(batch);
            Append(batch);
        }
    }

    /// <summary>Extends the log to its start offset, and starts the flush.</summary>
    internal void Close()
    {
        EndAt(_startOffset);
        if (!_isEphemeral)
        {
            _leader.Log.StartFlush();
        }
    }

    /// <summary>Waits until the followers have all batches, for as long as they make progress. Then it sets the log start offset.</summary>
    internal async Task CommitAsync(TimeSpan patience, CancellationToken cancellation)
    {
        long end = EndOffset;
        ErrorCode code;
        long before;
        do
        {
            before = _leader.HighWatermark;
            code = await _leader.WaitUntilCommittedAsync(end, _leader.LeaderEpoch, patience, cancellation);
            cancellation.ThrowIfCancellationRequested();
        }
        while (code == ErrorCode.RequestTimedOut && _leader.HighWatermark > before);

        if (code != ErrorCode.None)
        {
            throw Failure($"its replicas have not copied the records ({code})");
        }

        // A follower would learn both offsets only from its next fetch, after the checkpoints are written.
        foreach (Partition replica in _replicas)
        {
            replica.Log.AdvanceHighWatermark(Math.Min(end, replica.Log.LogEndOffset));
            replica.Log.DeleteRecordsBefore(_startOffset);
            replica.NotifyWaiters();
        }
    }

    /// <summary>Makes the records of all replicas durable, with one batch for each log directory.</summary>
    internal static void Flush(IEnumerable<PartitionFiller> fillers) =>
        PartitionLog.FlushLoaded(fillers.SelectMany(filler => filler._replicas).Select(replica => replica.Log));

    private SeedException Failure(string reason) => new($"The partition {_leader.TopicPartition} cannot be filled: {reason}");
}
