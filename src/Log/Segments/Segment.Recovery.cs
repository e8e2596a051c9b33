using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Segments;

/// <summary>Crash recovery of a segment.</summary>
internal sealed partial class Segment
{
    /// <summary>Whether a full disk has kept <see cref="Recover"/> from writing batches again.</summary>
    public bool WasRewriteRefused { get; private set; }

    /// <summary>Reads the batches up to the first incomplete or invalid one, and rebuilds the indexes. The file keeps its content.</summary>
    /// <param name="indexIntervalBytes">Bytes of records between two index entries.</param>
    /// <param name="onBatch">Called for each valid batch, in order; the batch is valid during the call.</param>
    /// <param name="flushedOffset">Damage that ends at or below this offset is skipped, because no incomplete write can have caused it.</param>
    /// <param name="confirmedOffset">The valid batches from this offset on are written again, so that the next flush covers them.</param>
    /// <param name="nextBase">The base offset of the next segment; null for the last one, in which compaction has left no gap around the flushed offset.</param>
    /// <returns>Where and why the valid prefix ends; null when that is the end of the file.</returns>
    /// <exception cref="IOException">The device fails, or the segment has batches of the formats before magic 2.</exception>
    public InvalidEnd? Recover(int indexIntervalBytes, Action<RecordBatch> onBatch, long flushedOffset = 0, long confirmedOffset = long.MaxValue, long? nextBase = null)
    {
        using SharedFile file = Records.Acquire();
        using BatchRewriter rewriter = new(file.File, confirmedOffset);
        ResetIndexes();
        ForgetDamage();
        TransactionIndex.Reset();
        SegmentBounds bounds = new(BaseOffset, Size, nextBase ?? long.MaxValue) { FlushedOffset = nextBase is null ? flushedOffset : 0 };
        BatchPlace start = bounds.Start;
        BatchOrder order = new(file.File, bounds, start);
        while (Walk(file.File, order, rewriter, indexIntervalBytes, onBatch) is { } problem)
        {
            BatchPlace valid = order.Place;
            DamagedRange damage = MeasureDamage(file.File, valid.Position, valid.NextOffset, Size, order.ResumePosition);
            if (damage.ToOffset > flushedOffset)
            {
                Verified.Add(start.Position, valid, Records.Cuts);
                return new InvalidEnd(valid.Position, valid.NextOffset, problem, IsFollowedByBatch: damage.End < Size || order.IsNextSuspect);
            }

            start = ResumeAfterDamage(file.File, valid, order.ResumePosition);
            order = new BatchOrder(file.File, bounds, start);
        }

        Verified.TrustFrom(start.Position);
        return null;
    }

    /// <summary>Writes the batches from an offset on again, so that the next flush covers them.</summary>
    /// <exception cref="IOException">The device fails or is full, or the system has dropped the pages of a failed flush.</exception>
    public void RewriteFrom(long offset)
    {
        using SharedFile file = Records.Acquire();
        using BatchRewriter rewriter = new(file.File, offset);
        using BatchReader reader = OpenReader(offset, Size);
        string? problem = null;
        while (problem is null && reader.MoveNext())
        {
            problem = reader.Verify(BaseOffset);
            if (problem is null)
            {
                rewriter.Add(reader.Current, reader.Position);
            }
        }

        if ((problem ?? reader.Problem) is { } loss)
        {
            throw new IOException($"{this} has lost unflushed records: {loss}.");
        }

        rewriter.Write();
        if (rewriter.IsRefused)
        {
            throw new StorageFullException($"No room left to write the unflushed records of {this} again.");
        }
    }

    /// <summary>Reads all intact batches without using an index, and skips damaged ranges. A batch is valid during its call.</summary>
    /// <param name="endOffset">The offset after the segment, or <see cref="long.MaxValue"/>.</param>
    /// <param name="onBatch">Called for each batch, in order.</param>
    public void ForEachBatch(long endOffset, Action<RecordBatch> onBatch)
    {
        using SharedFile file = Records.Acquire();
        long nextOffset = BaseOffset;
        int position = 0;
        while (position < Size)
        {
            using BatchReader reader = new(file.File, position, Size);
            string? problem = null;
            while (reader.MoveNext() && (problem = reader.Verify(nextOffset, endOffset)) is null)
            {
                onBatch(reader.Current);
                nextOffset = reader.Current.NextOffset;
            }

            if (problem is null && reader.Problem is null)
            {
                return;
            }

            int damaged = problem is null ? reader.NextPosition : reader.Position;
            position = DamageAt(file.File, damaged, nextOffset, Size, reader.ResumePosition)?.End ?? Size;
        }
    }

    /// <summary>The headers of the valid batches from a position and an offset on, whatever lies between them.</summary>
    public IEnumerable<RecordBatchHeader> FindBatches(int position, long minOffset)
    {
        using SharedFile file = Records.Acquire();
        byte[] bytes = new byte[RecordBatch.HeaderSize];
        while (BatchFinder.Find(file.File, position, Size, minOffset, BaseOffset + int.MaxValue) is >= 0 and var found)
        {
            file.File.Read(bytes, found);
            RecordBatchHeader header = RecordBatchHeader.Read(bytes);
            yield return header;
            position = found + (int)header.SizeInBytes;
        }
    }

    /// <summary>The unverified header after the valid prefix; null if there is none.</summary>
    public RecordBatchHeader? ReadInvalidHeader(InvalidEnd end)
    {
        using SharedFile file = Records.Acquire();
        BatchHeaderScanner scanner = new(file.File, end.Position, Size, stackalloc byte[RecordBatch.HeaderSize]);
        return scanner.MoveNext() ? scanner.Current : null;
    }

    /// <inheritdoc cref="InvalidBytes"/>
    public InvalidBytes Inspect(InvalidEnd end)
    {
        using SharedFile file = Records.Acquire();
        return InvalidBytes.Inspect(file.File, end, Size);
    }

    /// <summary>Durably truncates the file to its valid prefix, so that the removed bytes cannot reappear in place of later appends.</summary>
    public void TruncateInvalidEnd(InvalidEnd end)
    {
        if (end.IsFollowedByBatch)
        {
            Records.TruncateAt(end.Position, isUncommitted: false);
        }
        else
        {
            // A torn end has no valid batch, so even a pinned segment needs no copy.
            using SharedFile file = Records.Acquire();
            file.File.Truncate(end.Position);
            Records.Size = end.Position;
        }

        Records.Flush();
        Verified.TrustFrom(end.Position);
        ResetCount();
        _files.EmptyIndexFiles();
    }

    private string? Walk(IStorageFile file, BatchOrder order, BatchRewriter rewriter, int indexIntervalBytes, Action<RecordBatch> onBatch)
    {
        using BatchReader reader = new(file, order.Place.Position, Size);
        while (reader.MoveNext())
        {
            RecordBatch batch = reader.Current;
            if (order.Verify(batch) is { } problem)
            {
                Finish(rewriter);
                return problem;
            }

            rewriter.Add(batch, reader.Position);
            Index(batch.Header, reader.Position, indexIntervalBytes);
            onBatch(batch);
        }

        if (reader.IsOldMagic)
        {
            throw new IOException($"{this} has record batches of a format before magic 2, which are not supported.");
        }

        Finish(rewriter);
        return reader.Problem;
    }

    private void Finish(BatchRewriter rewriter)
    {
        rewriter.Write();
        WasRewriteRefused = rewriter.IsRefused;
    }
}

/// <summary>The end of a segment's valid prefix, if the file is longer.</summary>
/// <param name="Position">The first byte after the prefix.</param>
/// <param name="NextOffset">The offset after its last record.</param>
/// <param name="Problem">The reason why the prefix ends.</param>
/// <param name="IsFollowedByBatch">Whether valid batches follow, which indicates corruption and not a torn write.</param>
internal sealed record InvalidEnd(int Position, long NextOffset, string Problem, bool IsFollowedByBatch);
