using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Segments;

/// <summary>
/// One search for batches that may be served. It believes no header of an unverified batch, because a changed one could make it skip
/// records. It holds no lock while it reads.
/// </summary>
/// <param name="segment">The segment.</param>
/// <param name="file">Its file.</param>
/// <param name="bounds">What the log knows about it.</param>
/// <param name="limit">The end of the search, on a batch boundary.</param>
/// <param name="cuts">The value of <see cref="RecordFile.Cuts"/> before the limit was checked against the segment's size.</param>
internal readonly struct IntactSearch(Segment segment, IStorageFile file, SegmentBounds bounds, int limit, int cuts)
{
    // A few index intervals, so that one step usually reaches the wanted batch.
    private const int StepBytes = 16 << 10;

    // Limits the time of one read. The reader continues with its next one.
    private const int MaxVerifiedBytes = 16 << 20;

    // The headers of this many bytes take no more reads than those of the batches in TailPositions.
    private const int SmallEndBytes = 64 << 10;

    private bool IsOvertaken => segment.Records.Cuts != cuts;

    /// <summary>Finds the first batch that holds an offset or comes after it, and verifies what follows.</summary>
    /// <param name="offset">The offset.</param>
    /// <param name="maxBytes">How many bytes the caller wants from that batch on.</param>
    /// <param name="timestamp">Batches whose timestamps are all lower are passed over.</param>
    /// <returns>Null if there is no such batch, or if a truncation has overtaken the search.</returns>
    /// <exception cref="RecordsGoneException">The file or the limit has changed during the search.</exception>
    public FoundBatches? Find(long offset, int maxBytes, long timestamp = long.MinValue)
    {
        bool isInTail = segment.TryFindInTail(offset, out int position) && position < limit;
        position = isInTail ? position : segment.StartOfSearch(offset, limit);
        bool isVerified = position >= segment.Verified.TrustedFrom || segment.Verified.EndOfRangeAt(position)?.Position > position;
        BatchPlace start = isVerified ? new BatchPlace(position, isInTail ? offset : bounds.BaseOffset) : FindStart(offset);
        if (TryFind(start, offset, maxBytes, timestamp, out FoundBatches? found) || IsOvertaken)
        {
            return found;
        }

        // A header has changed since it was written or verified.
        segment.Verified.Clear();
        return TryFind(FindStart(offset), offset, maxBytes, timestamp, out found) || IsOvertaken
            ? found
            : throw new RecordsGoneException($"{segment} has changed during a read");
    }

    // False if a header that counts as verified is broken.
    private bool TryFind(BatchPlace place, long offset, int maxBytes, long timestamp, out FoundBatches? found)
    {
        found = null;
        Span<byte> buffer = stackalloc byte[BatchHeaderScanner.BufferSize];
        int start = place.Position;
        while (place.Position < limit)
        {
            int end = Verify(place, StepBytes, out DamagedRange? damage);
            BatchHeaderScanner scanner = new(file, place.Position, end, buffer);
            while (scanner.MoveNext())
            {
                RecordBatchHeader batch = scanner.Current;
                bool isStartTooLate = scanner.Position == start && start > 0 && batch.BaseOffset > offset;
                if (isStartTooLate || !CanFollow(batch, place.NextOffset))
                {
                    return false;
                }

                if (batch.LastOffset >= offset && batch.MaxTimestamp >= timestamp)
                {
                    return TryExtend(ref scanner, end, maxBytes, out found);
                }

                place = new BatchPlace(scanner.NextPosition, batch.NextOffset, batch.PartitionLeaderEpoch);
            }

            if (place.Position < end || IsOvertaken)
            {
                return false;
            }

            if (damage is null)
            {
                continue;
            }

            if (offset < damage.ToOffset)
            {
                found = FoundBatches.Of(damage);
                return true;
            }

            place = damage.After;
        }

        return true;
    }

    // The scanner is at the first batch, and ends where the verified batches end.
    private bool TryExtend(ref BatchHeaderScanner scanner, int end, int maxBytes, out FoundBatches? found)
    {
        found = null;
        RecordBatchHeader first = scanner.Current;
        int position = scanner.Position;
        if (end < limit && end - position < maxBytes)
        {
            end = Verify(new BatchPlace(position, first.BaseOffset), Math.Min(maxBytes, MaxVerifiedBytes), out _);
        }
        else if (limit - position <= maxBytes && IsNewest(first, position) && !AreHeadersWhole(ref scanner))
        {
            return false;
        }

        if (end < position + first.SizeInBytes)
        {
            return false;
        }

        found = new FoundBatches(position, (int)first.SizeInBytes, end);
        return true;
    }

    // A client may crash at a broken header within a response, and then never asks for that batch. A long response is not worth the reads.
    private bool IsNewest(in RecordBatchHeader first, int position) => limit - position <= SmallEndBytes || segment.TryFindInTail(first.BaseOffset, out _);

    private bool AreHeadersWhole(ref BatchHeaderScanner scanner)
    {
        long next = scanner.Current.NextOffset;
        while (scanner.MoveNext())
        {
            if (!CanFollow(scanner.Current, next))
            {
                return false;
            }

            next = scanner.Current.NextOffset;
        }

        return scanner.NextPosition == limit;
    }

    private bool CanFollow(in RecordBatchHeader batch, long nextOffset) =>
        batch.LastOffsetDelta >= 0 && (batch.BaseOffset == nextOffset || (batch.BaseOffset > nextOffset && batch.BaseOffset < bounds.EndOffset));

    // Returns where the intact batches from a place on end. That is at least some bytes later, unless damage or the limit comes first.
    private int Verify(BatchPlace place, int bytes, out DamagedRange? damage)
    {
        damage = null;
        int trustedFrom = segment.Verified.TrustedFrom;
        int upTo = (int)Math.Min((long)place.Position + bytes, Math.Min(limit, trustedFrom));
        BatchPlace end = segment.Verified.EndOfRangeAt(place.Position) ?? place;
        if (end.Position < upTo)
        {
            end = VerifyUpTo(end, upTo, out damage);
        }

        return end.Position >= trustedFrom ? limit : Math.Min(end.Position, limit);
    }

    private BatchPlace VerifyUpTo(BatchPlace start, int upTo, out DamagedRange? damage)
    {
        // The log's snapshot may predate a truncation, and then end within a batch.
        int size = segment.Size;
        using BatchVerifier verifier = new(file, bounds with { Size = size }, start, upTo);
        while (verifier.MoveNext())
        {
            // Only the end matters.
        }

        BatchPlace end = verifier.Place;
        segment.Verified.Add(start.Position, end, cuts);
        damage = null;
        if (IsOvertaken || (verifier.Problem is null && size >= upTo))
        {
            return end;
        }

        DamagedRange? known = verifier.Problem is null ? null : segment.DamageAt(file, end.Position, end.NextOffset, size, verifier.ResumePosition);

        // The read that has met the damage first may only have estimated its start.
        damage = known is null
            ? throw new RecordsGoneException($"{segment} is being truncated")
            : known with { Position = end.Position, FromOffset = end.NextOffset };
        return end;
    }

    // A place at or before the batch of an offset, whose own base offset has a second witness: an index entry or the segment's name.
    private BatchPlace FindStart(long offset)
    {
        BatchPlace start = segment.PlaceAfterDamage(offset);
        IndexEntry entry = segment.OffsetIndex.Lookup(offset);

        // The steps double, because a damaged range can have many entries.
        for (long step = 1; entry.IsEntry && entry.Offset >= start.NextOffset; step *= 2)
        {
            if (entry.Position > start.Position && entry.Position < limit && FindConfirmedOffset(entry) is { } baseOffset)
            {
                return new BatchPlace(entry.Position, baseOffset);
            }

            entry = segment.OffsetIndex.Lookup(entry.Offset - step);
        }

        return start;
    }

    // The base offset of the batch at an entry; null if the batches contradict the entry. An entry of Kafka 3 can span several batches.
    private long? FindConfirmedOffset(IndexEntry entry)
    {
        BatchHeaderScanner scanner = new(file, entry.Position, limit, stackalloc byte[BatchHeaderScanner.BufferSize]);
        long? first = null;
        long next = bounds.BaseOffset;
        while (next <= entry.Offset && scanner.MoveNext() && CanFollow(scanner.Current, next))
        {
            first ??= scanner.Current.BaseOffset;
            next = scanner.Current.NextOffset;
        }

        return next == entry.Offset + 1 ? first : null;
    }
}
