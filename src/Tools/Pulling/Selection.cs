using System.Text;
using Compat.Operations.Filtering;
using Compat.Tools.Framework;
using Compat.Tools.Reading;
using Compat.Wire.Records;

namespace Compat.Tools.Pulling;

/// <summary>The records that the command line selects.</summary>
internal sealed class Selection
{
    private const int DefaultLast = 1000;

    private readonly List<byte[]> _keys = [];
    private readonly List<byte[]> _headerNames = [];
    private readonly List<byte[]?> _headerValues = [];
    private readonly List<RecordFilter> _filters = [];

    public Selection(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        (Since, Before) = (ReadTool.TimeOf(run, "since"), ReadTool.TimeOf(run, "before"));
        Last = ReadTool.CountOf(arguments, "last") ?? (arguments.Count("since", "before", "offsets", "key", "header", "where") == 0 ? DefaultLast : null);
        if (Since >= Before)
        {
            throw new UsageException("--since needs an earlier time than --before");
        }

        if (arguments.Text("offsets") is { } offsets)
        {
            string[] ends = offsets.Split('-');
            FirstOffset = JavaText.TryParse(ends[0], min: 0) ?? -1;
            LastOffset = ends is [_, ""] ? long.MaxValue : JavaText.TryParse(ends[^1], min: 0) ?? -1;
            if (ends.Length > 2 || FirstOffset < 0 || LastOffset < FirstOffset)
            {
                throw new UsageException($"--offsets needs FIRST-LAST, such as 100-199, not {offsets}");
            }
        }

        foreach (string text in string.Join(',', arguments.All("partition")).Split(',', arguments.Has("partition") ? StringSplitOptions.None : StringSplitOptions.RemoveEmptyEntries))
        {
            Partitions.Add((int)(JavaText.TryParse(text, 0, int.MaxValue) ?? throw new UsageException($"--partition needs a whole number from 0 on, not {text}")));
        }

        _keys.AddRange(arguments.All("key").Select(Encoding.UTF8.GetBytes));
        _filters.AddRange(arguments.All("where").Select(FilterOf));
        foreach (string[] parts in arguments.All("header").Select(text => text.Split('=', 2)))
        {
            _headerNames.Add(Encoding.UTF8.GetBytes(parts[0]));
            _headerValues.Add(parts is [_, var value] ? Encoding.UTF8.GetBytes(value) : null);
        }
    }

    public long? Last { get; }

    public long? Since { get; }

    public long? Before { get; }

    public long FirstOffset { get; }

    public long LastOffset { get; } = long.MaxValue;

    /// <summary>Empty for all partitions.</summary>
    public HashSet<int> Partitions { get; } = [];

    public bool Includes(int partition) => (Partitions.Count == 0 || Partitions.Contains(partition)) && _filters.TrueForAll(filter => filter.Matches(partition));

    public bool Matches(in Record record, RecordText text)
    {
        text.Reset();
        bool matches = !(record.Timestamp < Since) && !(record.Timestamp >= Before) && (_keys.Count == 0 || HasKey(record, text.Key));
        for (int i = 0; matches && i < _headerNames.Count; i++)
        {
            matches = HasHeader(record, _headerNames[i], _headerValues[i]);
        }

        for (int i = 0; matches && i < _filters.Count; i++)
        {
            matches = _filters[i].Matches(record, text);
        }

        return matches;
    }

    /// <summary>The shell has removed the quotes of <c>name="Ann Lee"</c>, so words after a single comparison belong to its value.</summary>
    private static RecordFilter FilterOf(string text)
    {
        bool lacksQuotes = text.Split('=') is [var name, var value] && !name.Contains(' ') && value.Trim().Contains(' ') && !value.AsSpan().ContainsAny("\"\\<>:");
        return new RecordFilter(lacksQuotes ? text.Replace("=", "=\"", StringComparison.Ordinal) + '"' : text);
    }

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
        ReadOnlySpan<byte> text = key.Of(record), content = key.Type is not null && text is [(byte)'"', .. var inner, (byte)'"'] ? inner : text;
        foreach (byte[] wanted in _keys)
        {
            if (!record.IsKeyNull && (text.SequenceEqual(wanted) || content.SequenceEqual(wanted)))
            {
                return true;
            }
        }

        return false;
    }
}
