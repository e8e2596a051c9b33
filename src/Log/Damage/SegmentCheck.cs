using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Damage;

/// <summary>Reads a whole segment and verifies its checksums.</summary>
internal static class SegmentCheck
{
    /// <summary>The first damage, as a phrase for the log; null if there is none. Batches of the formats before magic 2 are no damage.</summary>
    /// <param name="segment">The segment.</param>
    /// <param name="end">The position at which the check ends.</param>
    /// <param name="gaps">Gets the valid batches.</param>
    /// <exception cref="StorageFullException">The process has no file handle left.</exception>
    /// <exception cref="ObjectDisposedException">The segment was closed.</exception>
    public static string? FindDamage(Segment segment, int end, OffsetGaps? gaps = null)
    {
        try
        {
            return end == 0 ? null : ReadAll(segment, end, gaps);
        }
        catch (IOException exception) when (exception is not StorageFullException)
        {
            return exception.Message;
        }
    }

    private static string? ReadAll(Segment segment, int end, OffsetGaps? gaps)
    {
        using SharedFile file = segment.Records.Acquire();
        using BatchReader reader = new(file.File, 0, end);
        long next = segment.BaseOffset;
        while (reader.MoveNext())
        {
            RecordBatch batch = reader.Current;
            if (Segment.FindProblem(batch, segment.BaseOffset, next) is { } problem)
            {
                return problem;
            }

            next = batch.NextOffset;
            gaps?.Add(batch.BaseOffset, next);
        }

        return reader.Problem is null || reader.IsOldMagic ? null : $"{reader.Problem} at offset {next}";
    }
}
