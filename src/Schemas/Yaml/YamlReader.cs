using Compat.Platform;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Compat.Schemas.Yaml;

/// <summary>Reads YAML, and so JSON, into trees. It resolves aliases and merge keys, and ignores tags.</summary>
public sealed class YamlReader
{
    /// <summary>The largest file.</summary>
    public const int MaxBytes = 16 * 1024 * 1024;

    /// <summary>The deepest nesting, also through aliases.</summary>
    public const int MaxDepth = 100;

    /// <summary>The most values that the aliases of a file may repeat. A long scalar counts once for each 32 characters.</summary>
    public const int MaxRepeatedValues = 5_000_000;

    private const int CharactersPerValue = 32;

    private readonly Dictionary<string, YamlNode> _anchors = [];
    private readonly string _text;
    private readonly string _file;
    private readonly Parser _parser;
    private long _repeated;
    private long _line = 1;

    private YamlReader(string text, string file)
    {
        _text = text;
        _file = file;
        _parser = new Parser(new StringReader(text));
    }

    /// <summary>The documents of a file, without the empty ones.</summary>
    /// <param name="content">The file, in any encoding that <see cref="SavedText"/> knows.</param>
    /// <param name="file">Its name in messages.</param>
    /// <exception cref="FormatException">The file is not valid or exceeds a limit. The message has file and line.</exception>
    public static List<YamlNode> Read(ReadOnlySpan<byte> content, string file)
    {
        if (content.Length > MaxBytes)
        {
            throw new FormatException($"{file}: the file is larger than {MaxBytes / 1024 / 1024} MB; split it");
        }

        // Files that were joined have a byte-order mark at the start of each part.
        string text = SavedText.Decode(content).Replace("\n\uFEFF", "\n", StringComparison.Ordinal).TrimStart('\uFEFF');
        if (file.EndsWith(".json", StringComparison.OrdinalIgnoreCase))
        {
            // Editors allow comment lines in JSON, whose strings cannot span lines.
            text = string.Join('\n', Array.ConvertAll(text.Split('\n'), line => line.AsSpan().TrimStart().StartsWith("//", StringComparison.Ordinal) ? "" : line));
        }

        return new YamlReader(text, file).ReadDocuments();
    }

    private List<YamlNode> ReadDocuments()
    {
        // The parser takes this character for the end of the file.
        if (_text.IndexOf('\0', StringComparison.Ordinal) is >= 0 and var zero)
        {
            throw new FormatException($"{_file}:{_text.AsSpan(0, zero).Count('\n') + 1}: the file has a zero byte; save it as text in UTF-8");
        }

        List<YamlNode> documents = [];
        while (Next() is var next and not StreamEnd)
        {
            if (next is DocumentStart)
            {
                _anchors.Clear();
                if (ReadNode(Next(), 1) is { Kind: not YamlKind.Null } document)
                {
                    documents.Add(document);
                }
            }
        }

        return documents;
    }

    private ParsingEvent Next()
    {
        try
        {
            ParsingEvent next = _parser.MoveNext() ? _parser.Current! : throw new YamlException("the file ends too early");
            _line = next.Start.Line;
            return next;
        }
        catch (YamlException e)
        {
            _line = Math.Max(_line, e.End.Line);
            throw Invalid(e.Message.TrimEnd('.'));
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException or OverflowException or FormatException or IndexOutOfRangeException)
        {
            // The parser does not report all malformed input by its own exception.
            throw Invalid("the syntax is wrong on this line or soon after it");
        }
    }

    private FormatException Invalid(string reason)
    {
        using var lines = new StringReader(_text);
        string line = "";
        for (long number = 1; number <= _line; number++)
        {
            line = lines.ReadLine() ?? "";
        }

        // The parser may report a tab at the key above it.
        bool isTab = reason.Contains(" tab ", StringComparison.Ordinal);
        for (long number = _line + 1; isTab && !line.Contains('\t', StringComparison.Ordinal) && lines.ReadLine() is { } later; number++)
        {
            line = later;
            _line = number;
        }

        string advice = isTab ? "; indent with spaces, not tabs"
            : line.Contains("{{", StringComparison.Ordinal) || line.Contains("{%", StringComparison.Ordinal) ? "; render the template first"
            : line.StartsWith('{') && reason.Contains("<document", StringComparison.Ordinal) ? "; put --- between documents, or end a file of records in .jsonl"
            : _text.Contains('\u00A0', StringComparison.Ordinal) ? "; the file has no-break spaces, which do not count as spaces"
            : "";
        return new FormatException($"{_file}:{_line}: not valid YAML or JSON: {reason}{advice}");
    }

    private YamlNode ReadNode(ParsingEvent first, int depth)
    {
        if (first is AnchorAlias alias)
        {
            return Resolve(alias.Value.Value, depth);
        }

        YamlNode node = first switch
        {
            Scalar { Style: ScalarStyle.Plain, Tag.IsEmpty: true, Value: "" or "~" or "null" or "Null" or "NULL" } => new(YamlKind.Null, _file, _line),
            Scalar scalar => new(YamlKind.Scalar, _file, _line, scalar.Value) { Weight = scalar.Value.Length / CharactersPerValue },
            SequenceStart => new(YamlKind.List, _file, _line),
            MappingStart => new(YamlKind.Map, _file, _line),
            _ => throw Invalid("a value is missing"),
        };
        node.Weight++;
        CheckDepth(depth);
        if (node.Kind == YamlKind.List)
        {
            while (Next() is var next and not SequenceEnd)
            {
                node.Add(ReadChild(node, next, depth));
            }
        }
        else if (node.Kind == YamlKind.Map)
        {
            ReadEntries(node, depth);
        }

        // An anchor is known only after its value, so no value can contain itself.
        if (first is NodeEvent { Anchor.IsEmpty: false } anchored)
        {
            node.HasAnchor = true;
            _anchors[anchored.Anchor.Value] = node;
        }

        return node;
    }

    private YamlNode ReadChild(YamlNode parent, ParsingEvent first, int depth)
    {
        YamlNode child = ReadNode(first, depth + 1);
        parent.Weight += child.Weight;
        parent.Height = Math.Max(parent.Height, child.Height + 1);
        return child;
    }

    private void ReadEntries(YamlNode map, int depth)
    {
        List<YamlNode>? merged = null;
        while (Next() is var next and not MappingEnd)
        {
            YamlNode key = ReadChild(map, next, depth);
            if (key.Kind is YamlKind.List or YamlKind.Map)
            {
                throw Invalid("a key must be a single value");
            }

            // A topic may be called null.
            key = key.Kind == YamlKind.Null ? new YamlNode(YamlKind.Scalar, _file, key.Line, (next as Scalar)?.Value ?? "") : key;
            YamlNode value = ReadChild(map, Next(), depth);
            if (next is Scalar { Style: ScalarStyle.Plain, Value: "<<" })
            {
                (merged ??= []).AddRange(value.Kind == YamlKind.List ? value.Items : [value]);
            }
            else if (!map.TryAdd(key, value))
            {
                throw key.Error($"the key {key} is given twice, first on line {map.Keys.First(other => other.Text == key.Text).Line}");
            }
        }

        // The map's own keys win, and then those of the first merged map.
        for (int i = 0; i < merged?.Count; i++)
        {
            foreach (YamlNode key in merged[i].Keys)
            {
                map.TryAdd(key, merged[i].ValueOf(key));
            }
        }
    }

    private YamlNode Resolve(string anchor, int depth)
    {
        if (!_anchors.TryGetValue(anchor, out YamlNode? node))
        {
            throw Invalid("the alias has no complete anchor before it in the same document");
        }

        CheckDepth(depth + node.Height);
        _repeated += node.Weight;
        return _repeated <= MaxRepeatedValues ? node : throw new FormatException($"{_file}:{_line}: aliases repeat more than {MaxRepeatedValues} values; use fewer or split the file");
    }

    private void CheckDepth(int depth)
    {
        if (depth > MaxDepth)
        {
            throw new FormatException($"{_file}:{_line}: values are nested more than {MaxDepth} levels deep");
        }
    }
}
