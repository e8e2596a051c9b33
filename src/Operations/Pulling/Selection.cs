using System.Text;
using Compat.Operations.Filtering;
using Compat.Wire.Records;

namespace Compat.Operations.Pulling;

/// <summary>The records that a command reads, copies or sends back. A record must meet all conditions.</summary>
public sealed record Selection
{
    /// <summary>How many matching records of each partition are kept, from the end; null for all.</summary>
    public long? Last { get; init; }

    /// <summary>The lowest timestamp.</summary>
    public long? Since { get; init; }

    /// <summary>The timestamp that records must be below.</summary>
    public long? Before { get; init; }

    /// <summary>The lowest offset.</summary>
    public long FirstOffset { get; init; }

    /// <summary>The highest offset.</summary>
    public long LastOffset { get; init; } = long.MaxValue;

    /// <summary>The partitions; empty for all.</summary>
    public HashSet<int> Partitions { get; init; } = [];

    /// <summary>The keys, of which a record needs one; empty for all.</summary>
    public List<byte[]> Keys { get; init; } = [];

    /// <summary>The headers that a record needs. A null value matches any.</summary>
    public List<(byte[] Name, byte[]? Value)> Headers { get; init; } = [];

    /// <summary>The filters.</summary>
    public List<RecordFilter> Filters { get; init; } = [];

    /// <summary>Whether it has keys, headers or filters.</summary>
    public bool IsSearch => Keys.Count + Headers.Count + Filters.Count > 0;

    /// <summary>Whether it selects a partition.</summary>
    public bool Includes(int partition) =>
        (Partitions.Count == 0 || Partitions.Contains(partition)) && Filters.TrueForAll(filter => filter.Matches(partition));

    /// <summary>Whether a record of an included partition has the time and the content. It resets <paramref name="text"/>.</summary>
    public bool Matches(in Record record, RecordText text)
    {
        if (record.Timestamp < Since || record.Timestamp >= Before)
        {
            return false;
        }

        text.Reset();
        if (Keys.Count > 0 && !HasKey(record, text.Key))
        {
            return false;
        }

        foreach ((byte[] name, byte[]? value) in Headers)
        {
            if (!HasHeader(record, name, value))
            {
                return false;
            }
        }

        foreach (RecordFilter filter in Filters)
        {
            if (!filter.Matches(record, text))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>For an empty result: a line for each condition of the search, which says how it was understood.</summary>
    public List<string> Explain()
    {
        List<string> lines = [];
        if (Keys.Count > 0)
        {
            lines.Add($"The key must equal {string.Join(" or ", Keys.Select(Quote))}.");
        }

        foreach ((byte[] name, byte[]? value) in Headers)
        {
            lines.Add(value is null ? $"The header {Quote(name)} must exist." : $"The header {Quote(name)} must equal {Quote(value)}.");
        }

        foreach (TermFacts term in Filters.SelectMany(filter => filter.Explain()))
        {
            lines.Add($"'{term.Text}' {term.Meaning} {term.DescribeAbsence(isFirst: lines.Count == 0)}".TrimEnd());
        }

        return lines;
    }

    private static string Quote(byte[] text) => $"\"{Encoding.UTF8.GetString(text)}\"";

    private static bool HasHeader(in Record record, byte[] name, byte[]? value)
    {
        foreach (RecordHeaderView header in record.Headers)
        {
            if (header.Key.SequenceEqual(name) && (value is null || (!header.IsValueNull && header.Value.SequenceEqual(value))))
            {
                return true;
            }
        }

        return false;
    }

    private bool HasKey(in Record record, PayloadText key)
    {
        ReadOnlySpan<byte> text = key.Of(record);
        ReadOnlySpan<byte> content = key.Type is not null && text is [(byte)'"', .. var inner, (byte)'"'] ? inner : text;
        ReadOnlySpan<byte> underlying = key.Decoder.HasLogicalValues ? key.Decoder.Underlying(record) : text;
        foreach (byte[] wanted in Keys)
        {
            if (!record.IsKeyNull && (text.SequenceEqual(wanted) || content.SequenceEqual(wanted) || underlying.SequenceEqual(wanted)))
            {
                return true;
            }
        }

        return false;
    }
}
