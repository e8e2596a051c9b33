using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Damage;

/// <summary>Verifies a whole segment, including the batches that this process has written or verified before.</summary>
internal static class SegmentCheck
{
    /// <summary>The first damage, as a phrase for the log; null if there is none. Batches of the formats before magic 2 are no damage.</summary>
    /// <param name="segment">The segment.</param>
    /// <param name="end">The position at which the check ends.</param>
    /// <exception cref="StorageFullException">The process has no file handle left.</exception>
    /// <exception cref="ObjectDisposedException">The segment was closed.</exception>
    public static string? FindDamage(Segment segment, int end) => FindDamage(segment, new SegmentBounds(segment.BaseOffset, end), gaps: null);

    /// <summary>The same with all that an open log knows. It finds whatever a read finds. The valid batches are added to the gaps.</summary>
    public static string? FindDamage(Segment segment, SegmentBounds bounds, OffsetGaps? gaps)
    {
        try
        {
            return bounds.Size == 0 ? null : ReadAll(segment, bounds, bounds.Start, gaps).Problem;
        }
        catch (IOException exception) when (exception is not StorageFullException)
        {
            return exception.Message;
        }
    }

    /// <summary>The first offset from which a reader at an offset could not go on; null if all later batches are intact.</summary>
    /// <inheritdoc cref="FindDamage(Segment, int)" path="/exception"/>
    public static long? FindDamagedOffset(Segment segment, SegmentBounds bounds, long from)
    {
        try
        {
            if (bounds.Size == 0)
            {
                return null;
            }

            // No header before the offset is believed, because a changed one could hide the damage or claim later offsets.
            BatchPlace start = bounds.Start with { Position = segment.StartOfSearch(from, bounds.Size) };
            (string? problem, BatchPlace end) = ReadAll(segment, bounds, start, gaps: null, from);
            return problem is null ? null : Math.Max(from, end.NextOffset);
        }
        catch (IOException exception) when (exception is not StorageFullException)
        {
            return Math.Max(from, segment.BaseOffset);
        }
    }

    // It passes over batches of the old formats, and over damage that ends at or below an offset.
    private static (string? Problem, BatchPlace End) ReadAll(Segment segment, SegmentBounds bounds, BatchPlace place, OffsetGaps? gaps, long from = 0)
    {
        using SharedFile file = segment.Records.Acquire();
        while (true)
        {
            using BatchVerifier verifier = new(file.File, bounds, place);
            while (verifier.MoveNext())
            {
                gaps?.Add(verifier.Current.BaseOffset, verifier.Current.NextOffset);
            }

            place = verifier.Place;
            if (verifier.Problem is null)
            {
                return (null, place);
            }

            DamagedRange damage = segment.MeasureDamage(file.File, place.Position, place.NextOffset, bounds.Size, verifier.ResumePosition);
            if (!damage.IsOldFormat && damage.ToOffset > from)
            {
                return (verifier.Problem, place);
            }

            place = damage.After;
        }
    }
}
