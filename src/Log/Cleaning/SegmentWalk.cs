using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Log.Cleaning;

/// <summary>Reads whole segments for the cleaner. Unreadable data stops the run, because skipped records would be lost.</summary>
internal static class SegmentWalk
{
    /// <summary>The batches of a segment, starting at the one that contains an offset. Each is valid until the next is read.</summary>
    /// <exception cref="LogCleaningException">The segment is damaged or cannot be read.</exception>
    public static IEnumerable<RecordBatch> Batches(PartitionLog log, Segment segment, long fromOffset, int chunkBytes)
    {
        if (segment.Size == 0)
        {
            yield break;
        }

        using BatchReader reader = Reading(segment, () => segment.OpenReader(fromOffset, segment.Size, chunkBytes));
        Func<bool> moveNext = reader.MoveNext;
        Func<long, int> epochFor = log.EpochForOffset;
        Func<string?> verify = () => reader.Verify(segment.BaseOffset, epochFor: epochFor);
        while (Reading(segment, moveNext))
        {
            // The cleaner's output counts as verified.
            if (Reading(segment, verify) is { } problem)
            {
                throw new LogCleaningException($"{segment} is damaged: {problem}.");
            }

            if (reader.Current.LastOffset >= fromOffset)
            {
                yield return reader.Current;
            }
        }

        if (reader.Problem is not null)
        {
            throw new LogCleaningException($"{segment} cannot be read from position {reader.NextPosition} on: {reader.Problem}.");
        }
    }

    private static T Reading<T>(Segment segment, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new LogCleaningException($"{segment} cannot be read.", exception);
        }
    }
}
