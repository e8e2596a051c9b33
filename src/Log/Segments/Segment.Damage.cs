using Compat.Platform.Files;

namespace Compat.Log.Segments;

/// <summary>Damaged ranges. The first read that reaches one logs it, and reads of later offsets skip it.</summary>
internal sealed partial class Segment
{
    // Further ranges are measured at each read, and not logged.
    private const int MaxDamages = 1_000;

    // Only a delete horizon changes this size, and a marker gets one when its transaction has no records left.
    private const int MarkerBytes = 78;

    // Replaced, never changed; nearly always empty.
    private DamagedRange[] _damages = [];

    /// <summary>Whether a read has met a damaged range.</summary>
    public bool HasKnownDamage => Volatile.Read(ref _damages).Length > 0;

    /// <summary>The damaged range at a position where a batch was expected.</summary>
    /// <param name="file">The segment's file.</param>
    /// <param name="position">Where the batch cannot be read.</param>
    /// <param name="fromOffset">The offset that should follow.</param>
    /// <param name="end">Where the segment ends for the caller.</param>
    /// <param name="resumePosition">The first position at which an intact batch can begin, if that is not the next byte.</param>
    /// <returns>Null if the segment was truncated meanwhile, which explains the failed read.</returns>
    public DamagedRange? DamageAt(IStorageFile file, int position, long fromOffset, int end, int resumePosition = 0)
    {
        if (end > Size)
        {
            return null;
        }

        DamagedRange? known = Array.Find(Volatile.Read(ref _damages), damage => damage.Position <= position && position < damage.End);
        if (known is { ToOffset: long.MaxValue } && known.End < end)
        {
            // Batches were appended after a damaged end.
            return Remember(MeasureDamage(file, known.Position, known.FromOffset, end, known.End));
        }

        return known ?? Remember(MeasureDamage(file, position, fromOffset, end, resumePosition));
    }

    /// <summary>The same for callers without an open file.</summary>
    public DamagedRange? DamageAt(int position, long fromOffset, int end, int resumePosition = 0)
    {
        using SharedFile file = Records.Acquire();
        return DamageAt(file.File, position, fromOffset, end, resumePosition);
    }

    /// <summary>Whether known damage between two offsets can hide the marker of a transaction that has records.</summary>
    public bool MayHaveLostMarker(long fromOffset, long toOffset) => fromOffset < toOffset
        && Array.Exists(Volatile.Read(ref _damages), damage => damage.FromOffset < toOffset && damage.ToOffset > fromOffset && MayHaveMarker(damage));

    /// <summary>The place after the last known damage below an offset; the segment's start if there is none.</summary>
    public BatchPlace PlaceAfterDamage(long offset)
    {
        BatchPlace place = new(0, BaseOffset);
        foreach (DamagedRange damage in Volatile.Read(ref _damages))
        {
            if (damage.ToOffset <= offset && damage.End > place.Position)
            {
                place = damage.After;
            }
        }

        return place;
    }

    /// <summary>Like <see cref="DamageAt(IStorageFile, int, long, int, int)"/>, but the range is neither remembered nor logged.</summary>
    public DamagedRange MeasureDamage(IStorageFile file, int position, long fromOffset, int end, int resumePosition = 0)
    {
        int next = BatchFinder.Find(file, Math.Max(position + 1, resumePosition), end, fromOffset, BaseOffset + int.MaxValue);
        bool isOldFormat = LegacyMessage.IsAt(file, position, end);
        return next < 0
            ? new DamagedRange(position, end, fromOffset, long.MaxValue, isOldFormat)
            : new DamagedRange(position, next, fromOffset, ReadHeader(file, next).BaseOffset, isOldFormat);
    }

    // A search may have started within the damage, without seeing the batch before it. Only a scan from the segment's start is exact.
    private (int Position, long NextOffset) EndOfReadableBefore(IStorageFile file, int position)
    {
        Span<byte> buffer = stackalloc byte[BatchHeaderScanner.BufferSize];
        BatchHeaderScanner scanner = new(file, 0, Size, buffer);
        (int Position, long NextOffset) end = (0, BaseOffset);
        while ((scanner.MoveNext() || TryPassDamage(file, Size, buffer, ref scanner)) && scanner.Position < position)
        {
            end = (scanner.NextPosition, scanner.Current.NextOffset);
        }

        return end;
    }

    // A batch whose length leads exactly to the next intact one has kept that length.
    private bool MayHaveMarker(DamagedRange damage)
    {
        int size = damage.End - damage.Position;
        if (size <= MarkerBytes)
        {
            return size == MarkerBytes || damage.End == Size;
        }

        using SharedFile file = Records.Acquire();
        return ReadHeader(file.File, damage.Position).SizeInBytes != size;
    }

    private DamagedRange Remember(DamagedRange found)
    {
        lock (_indexLock)
        {
            DamagedRange[] others = Array.FindAll(_damages, damage => damage.Position != found.Position);
            if (others.Length == MaxDamages)
            {
                return found;
            }

            bool isKnown = others.Length < _damages.Length;
            Volatile.Write(ref _damages, [.. others, found]);
            if (isKnown)
            {
                return found;
            }
        }

        if (found.ToOffset == long.MaxValue)
        {
            LogMessages.EndDamaged(_context.Logger, this, found.FromOffset, found.Position);
        }
        else
        {
            LogMessages.RangeDamaged(_context.Logger, this, found.FromOffset, found.ToOffset - 1, found.Position, found.End);
        }

        return found;
    }

    private void ForgetDamage() => Volatile.Write(ref _damages, []);

    /// <summary>Moves a scanner that has stopped at damaged bytes to the next valid batch, if there is one.</summary>
    internal bool TryPassDamage(IStorageFile file, int size, Span<byte> buffer, scoped ref BatchHeaderScanner scanner)
    {
        long next = scanner.NextPosition == 0 ? BaseOffset : scanner.Current.NextOffset;
        if (scanner.NextPosition >= size || DamageAt(file, scanner.NextPosition, next, size) is not { } damage)
        {
            return false;
        }

        scanner = new BatchHeaderScanner(file, damage.End, size, buffer);
        return scanner.MoveNext();
    }

    /// <summary>Whether an exception means that a segment's files have failed, or were closed or replaced during a read.</summary>
    internal static bool IsUnreadable(Exception exception) =>
        exception is IOException or ObjectDisposedException or UnauthorizedAccessException;
}
