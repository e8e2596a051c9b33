using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Damage;

/// <summary>
/// The offsets of transactions whose marker may be among lost records. A later marker of the same producer would decide them too, so
/// <c>read_committed</c> consumers must not get these offsets. Readers need no lock, and the log's lock guards changes.
/// </summary>
internal sealed class UnknownResults(LogContext context, LogFolder folder, TopicPartition partition)
{
    // Ascending and apart. It is replaced, never changed, and nearly always empty.
    private volatile LostOffsets[] _ranges = [];

    /// <summary>Reads the file.</summary>
    /// <returns>False if it is damaged.</returns>
    /// <exception cref="IOException">The device fails.</exception>
    public bool TryLoad()
    {
        List<LostOffsets>? stored = LostOffsetsFile.Read(LogFiles.UnknownResults, context.Storage, folder);
        _ranges = [.. stored ?? []];
        return stored is not null;
    }

    /// <summary>The first range that ends after an offset; null if there is none.</summary>
    public LostOffsets? FindFrom(long offset)
    {
        foreach (LostOffsets range in _ranges)
        {
            if (range.To > offset)
            {
                return range;
            }
        }

        return null;
    }

    /// <summary>Whether a batch may belong to such a transaction.</summary>
    public bool Covers(in RecordBatch batch) => batch.IsTransactional && FindFrom(batch.BaseOffset)?.From <= batch.LastOffset;

    /// <summary>Adds the offsets from a transaction's first record to the end of the loss.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void Add(long from, long to)
    {
        if (from >= to || (FindFrom(from) is { } known && known.From <= from && known.To >= to))
        {
            return;
        }

        List<LostOffsets> merged = [];
        foreach (LostOffsets range in _ranges.Append(new LostOffsets(from, to)).OrderBy(range => range.From))
        {
            // At the limit, refusing the records between two ranges is safer than forgetting one.
            if (merged is [.., var last] && (last.To >= range.From || merged.Count == LostOffsetsFile.MaxCount))
            {
                merged[^1] = last with { To = Math.Max(last.To, range.To) };
            }
            else
            {
                merged.Add(range);
            }
        }

        LogMessages.ResultUnknown(context.Logger, partition, from, to - 1);
        Replace([.. merged]);
    }

    /// <summary>Follows a truncation. The leader's markers decide the transactions that it has cut.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void ForgetAfter(long endOffset)
    {
        if (_ranges is [.., var last] && last.To > endOffset)
        {
            Replace(Array.FindAll(_ranges, range => range.To <= endOffset));
        }
    }

    private void Replace(LostOffsets[] ranges)
    {
        _ranges = ranges;
        try
        {
            LostOffsetsFile.Write(LogFiles.UnknownResults, context.Storage, folder, ranges);
        }
        catch (StorageFullException)
        {
            // A broker with a full disk must start, so that records can be deleted. This process still refuses the offsets.
        }
    }
}
