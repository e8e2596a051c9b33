using System.Buffers.Text;
using System.Text;
using Compat.Operations.Filtering;
using Compat.Operations.Records;
using Compat.Operations.Values;
using Compat.Wire.Records;

namespace Compat.Operations.Pulling;

/// <summary>The records that a command reads, copies or sends back. A record must meet all conditions.</summary>
public sealed record Selection
{
    // Like the filters, it is shared with the copies of this selection.
    private readonly HashSet<byte[]> _seenHeaders = [];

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

    /// <summary>Whether it has a last offset or time. Otherwise it ends wherever the topic does.</summary>
    internal bool HasEnd => Before is not null || LastOffset != long.MaxValue;

    /// <summary>Whether it names offsets or times.</summary>
    internal bool HasRange => HasEnd || Since is not null || FirstOffset > 0;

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

    /// <summary>A line for each condition of the search, which says how it was understood.</summary>
    public List<string> Explain()
    {
        List<string> lines = [];
        if (Keys.Count > 0)
        {
            lines.Add($"The key must equal {string.Join(" or ", Keys.Select(Quote))}.");
        }

        foreach ((byte[] name, byte[]? value) in Headers)
        {
            string test = value is null ? "exist" : $"equal {Quote(value)}";
            string absence = _seenHeaders.Contains(name) ? "" : $" No record that was tested had the header {Quote(name)}.";
            lines.Add($"The header {Quote(name)} must {test}.{absence}");
        }

        foreach (TermFacts term in Terms)
        {
            lines.Add($"'{term.Text}' {term.Meaning} {term.DescribeAbsence(isFirst: lines.Count == 0)}".TrimEnd());
        }

        return lines;
    }

    /// <summary>Whether further records could change <see cref="FindUnknownName"/>.</summary>
    internal bool HasUnseenFields => Terms.Any(term => term is { Field: not (null or "partition" or "offset"), Presence: not FieldPresence.Present });

    private IEnumerable<TermFacts> Terms => Filters.SelectMany(filter => filter.Explain());

    /// <summary>The finding of a field that the records so far have only in another spelling; null if there is none.</summary>
    internal string? FindUnknownName() => Terms.FirstOrDefault(term => term.NearMiss is not null) is { } term
        ? $"No record has the field {term.Field} of '{term.Text}', but one has {RecordLineReader.Quote(term.NearMiss!)}."
        : null;

    /// <summary>The finding of a filter without terms, as from a variable that is not set; null if there is none.</summary>
    internal string? FindEmptyFilter() => Filters.Exists(filter => !filter.HasTerms) ? "A filter is empty, so it excludes no record." : null;

    /// <inheritdoc cref="ICondition.MatchedUndecoded"/>
    internal bool MatchedUndecoded(in Record record, RecordText text)
    {
        foreach (RecordFilter filter in Filters)
        {
            if (filter.MatchedUndecoded(record, text))
            {
                return true;
            }
        }

        return false;
    }

    private static string Quote(byte[] text) => $"\"{Encoding.UTF8.GetString(text)}\"";

    private static bool IsNumber(byte[] text, long number) =>
        Utf8Parser.TryParse(text, out long parsed, out int length) && length == text.Length && parsed == number;

    private bool HasHeader(in Record record, byte[] name, byte[]? value)
    {
        foreach (RecordHeaderView header in record.Headers)
        {
            if (!header.Key.SequenceEqual(name))
            {
                continue;
            }

            if (_seenHeaders.Count < Headers.Count)
            {
                _seenHeaders.Add(name);
            }

            if (value is null || (!header.IsValueNull && header.Value.SequenceEqual(value)))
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

            // No text has the bytes of a serialized int or long.
            if (PlainFormats.AsSmallInteger(text) is { } number && IsNumber(wanted, number))
            {
                return true;
            }
        }

        return false;
    }
}
