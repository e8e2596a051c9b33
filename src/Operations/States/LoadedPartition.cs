using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Operations.States;

/// <summary>
/// Checks one partition's batches in a state, and adapts them to a new cluster. Offsets, timestamps and records stay as they are.
/// <list type="bullet">
/// <item>Batches below the start or without records are dropped, and an empty batch keeps the end.</item>
/// <item>A transaction keeps a producer id, from a range that no cluster assigns. Other batches lose theirs.</item>
/// <item>An open transaction gets its marker after the end.</item>
/// </list>
/// </summary>
internal sealed class LoadedPartition(SavedTopic topic, int index)
{
    internal const long LoadedProducers = 1L << 62;

    private readonly SavedPartition _saved = topic.Partitions[index];
    private HashSet<long>? _openProducers;
    private int _segments;
    private long _minOffset;
    private long _passedOffset;

    /// <summary>Checks that an entry of the archive is the partition's next segment.</summary>
    public void BeginSegment(string name, long length)
    {
        SavedSegment segment = _saved.Segments[_segments++];
        if (name != StateWriter.NameOf(topic, index, segment))
        {
            throw new StateFileException($"The segment {name} comes before an earlier one, or that one is missing. "
                + "Pack the files in the order of their names, as tar --sort=name does.");
        }

        if (length != segment.Length)
        {
            throw new StateFileException($"The segment {name} has {length} bytes, but state.json says {segment.Length}.");
        }

        _minOffset = Math.Max(_minOffset, segment.BaseOffset);
    }

    /// <summary>Checks the next batch.</summary>
    public void Check(string segment, ReadOnlySpan<byte> batch)
    {
        RecordBatchHeader header = RecordBatchHeader.Read(batch);
        if (FindProblem(header, batch) is { } problem)
        {
            throw new StateFileException($"The segment {segment} is damaged: the batch at offset {header.BaseOffset} {problem}.");
        }

        _minOffset = header.NextOffset;
    }

    /// <summary>Adapts checked batches in place and passes them on.</summary>
    public void Pass(Memory<byte> batches, BatchSink sink)
    {
        int firstKept = 0;
        for (int position = 0; position < batches.Length;)
        {
            var batch = new RecordBatch(batches[position..]);
            int next = position + batch.SizeInBytes;

            // An empty batch only preserves a producer of the old cluster, and some clients fail at two in a row.
            if (batch.NextOffset <= _saved.Start || batch.RecordCount == 0)
            {
                PassKept(batches[firstKept..position]);
                firstKept = next;
            }
            else
            {
                _passedOffset = batch.NextOffset;
                if (batch.HasProducerId)
                {
                    ReplaceProducer(batch, batches.Span[position..next]);
                }
            }

            position = next;
        }

        PassKept(batches[firstKept..]);

        void PassKept(Memory<byte> kept)
        {
            if (!kept.IsEmpty)
            {
                sink(topic, index, kept);
            }
        }
    }

    /// <summary>
    /// Passes on the batches that follow the last segment: an empty one that keeps the end offset, and the missing markers.
    /// </summary>
    public void Finish(BatchSink sink, HashSet<long> committedProducers, long nowMs)
    {
        long offset = _saved.End;
        if (Math.Max(_passedOffset, _saved.Start) < offset)
        {
            using var empty = new RecordBatchBuilder { BaseOffset = offset - 1 };
            sink(topic, index, empty.Build());
        }

        foreach (long producer in _openProducers ?? [])
        {
            ControlRecordType type = committedProducers.Contains(producer) ? ControlRecordType.Commit : ControlRecordType.Abort;
            var marker = new EndTransactionMarker(type, 0);
            byte[] batch = marker.ToBatch(nowMs, producer | LoadedProducers, 0);
            RecordBatchPatch.SetBaseOffset(batch, offset++);
            sink(topic, index, batch);
        }
    }

    private static bool EndsTransaction(in RecordBatch control)
    {
        try
        {
            foreach (Record record in control.Records())
            {
                _ = EndTransactionMarker.Read(record);
                return true;
            }
        }
        catch (WireFormatException)
        {
            // A log does not take such a record for a marker either.
        }

        return false;
    }

    private string? FindProblem(in RecordBatchHeader header, ReadOnlySpan<byte> batch)
    {
        const int ChecksumEnd = 21;
        if (header.Magic != RecordBatch.CurrentMagic)
        {
            return "has an unknown format";
        }

        if (Crc32C.Compute(batch[ChecksumEnd..]) != header.Crc)
        {
            return "has a wrong checksum";
        }

        bool hasValidCounts = header.LastOffsetDelta >= 0 && header.RecordCount >= 0 && header.RecordCount - 1 <= header.LastOffsetDelta;
        if (!hasValidCounts || header.CompressionType > CompressionType.Zstd || (header.IsTransactional && !header.HasProducerId))
        {
            return "has an invalid header";
        }

        if (header.BaseOffset < _minOffset)
        {
            return "is out of order";
        }

        return header.BaseOffset >= _saved.End - header.LastOffsetDelta ? $"passes the partition's end, {_saved.End}" : null;
    }

    // An id from an earlier load can collide with a later producer's low bits.
    // That is safe, because the earlier transactions have all ended.
    private void ReplaceProducer(in RecordBatch batch, Span<byte> bytes)
    {
        RecordBatchHeader header = batch.Header with
        {
            ProducerId = RecordBatch.NoProducerId,
            ProducerEpoch = RecordBatch.NoProducerEpoch,
            BaseSequence = RecordBatch.NoSequence,
        };
        if (batch.IsTransactional)
        {
            header = batch.Header with { ProducerId = batch.ProducerId | LoadedProducers, ProducerEpoch = 0 };
            if (!batch.IsControl)
            {
                _openProducers ??= [];
                _openProducers.Add(batch.ProducerId);
            }
            else if (EndsTransaction(batch))
            {
                _openProducers?.Remove(batch.ProducerId);
            }
        }

        header.Write(bytes);
        RecordBatchPatch.UpdateCrc(bytes);
    }
}
