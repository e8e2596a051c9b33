using Compat.Platform;

namespace Compat.Schemas.Yaml;

/// <summary>The kinds of <see cref="YamlNode"/>.</summary>
public enum YamlKind
{
    /// <summary>Nothing, <c>~</c> or <c>null</c>.</summary>
    Null,

    /// <summary>A string, number or boolean, as text.</summary>
    Scalar,

    /// <summary>A sequence.</summary>
    List,

    /// <summary>A mapping with scalar keys.</summary>
    Map,
}

/// <summary>
/// A value of a YAML file. Members that expect another kind throw a <see cref="FormatException"/> with file and line. A null counts as an empty list
/// or map. An alias is the same object as its anchor.
/// </summary>
public sealed class YamlNode
{
    private const int MostShownCharacters = 100;

    private readonly List<YamlNode>? _children;
    private readonly Dictionary<string, YamlNode>? _values;
    private readonly string _text;

    internal YamlNode(YamlKind kind, string file, long line, string text = "")
    {
        Kind = kind;
        File = file;
        Line = line;
        _text = text;
        _children = kind is YamlKind.List or YamlKind.Map ? [] : null;
        _values = kind is YamlKind.Map ? [] : null;
    }

    /// <summary>Its kind.</summary>
    public YamlKind Kind { get; }

    /// <summary>The file's name in messages.</summary>
    public string File { get; }

    /// <summary>The line on which it begins, from 1.</summary>
    public long Line { get; }

    /// <summary>File and line, such as <c>topics.yaml:12</c>.</summary>
    public string Origin => $"{File}:{Line}";

    /// <summary>Whether it has an anchor, so that other places can refer to it.</summary>
    public bool HasAnchor { get; internal set; }

    /// <summary>The text of a scalar.</summary>
    public string Text => Kind == YamlKind.Scalar ? _text : throw Unexpected("a single value");

    /// <summary>The items of a list.</summary>
    public IReadOnlyList<YamlNode> Items => ChildrenOf(YamlKind.List, "a list");

    /// <summary>The keys of a map in the order of the file. Merged keys come last.</summary>
    public IReadOnlyList<YamlNode> Keys => ChildrenOf(YamlKind.Map, "keys with values");

    /// <summary>Its size with all aliases expanded.</summary>
    internal long Weight { get; set; }

    /// <summary>Its levels with all aliases expanded.</summary>
    internal int Height { get; set; }

    /// <summary>The value of one of <see cref="Keys"/>, which may be of the kind <see cref="YamlKind.Null"/>.</summary>
    public YamlNode ValueOf(YamlNode key) => _values![key.Text];

    /// <summary>The value of a key; null if the key is missing or has no value.</summary>
    public YamlNode? Find(string key) => Keys.Count > 0 && _values!.TryGetValue(key, out YamlNode? value) && value.Kind != YamlKind.Null ? value : null;

    /// <summary>The value of a key that must have one.</summary>
    public YamlNode Require(string key) => Find(key) ?? throw Error($"{key} is missing");

    /// <summary>Refuses other keys than these, and returns this map.</summary>
    public YamlNode Allow(params string[] keys)
    {
        foreach (YamlNode key in Keys)
        {
            if (Array.IndexOf(keys, key.Text) < 0)
            {
                throw key.Unknown("key", keys);
            }
        }

        return this;
    }

    /// <summary>The position of a scalar among the choices. Case, hyphens and underscores do not matter.</summary>
    /// <param name="what">What the choices are, for the error.</param>
    /// <param name="choices">The valid values.</param>
    public int Choose(string what, params string[] choices)
    {
        string typed = Letters(Text);
        for (int i = 0; i < choices.Length; i++)
        {
            if (Letters(choices[i]).Equals(typed, StringComparison.OrdinalIgnoreCase))
            {
                return i;
            }
        }

        throw Unknown(what, choices);

        static string Letters(string text) => text.Replace("_", "", StringComparison.Ordinal).Replace("-", "", StringComparison.Ordinal);
    }

    /// <summary>The error for a scalar that is none of the known names.</summary>
    public FormatException Unknown(string what, string[] known)
    {
        const int Stem = 5;
        string typed = Text;
        string? meant = Spelling.Nearest(typed, known, Math.Min(typed.Length / 2, 2))
            ?? Array.Find(known, name => typed.Length >= Stem && name.StartsWith(typed[..Stem], StringComparison.OrdinalIgnoreCase));
        return Error($"unknown {what} {this}; " + (meant is null ? $"use one of {string.Join(", ", known)}" : $"did you mean {meant}?"));
    }

    /// <summary>An error at this value.</summary>
    public FormatException Error(string reason) => new($"{Origin}: {reason}");

    /// <summary>The value for a message, shortened.</summary>
    public override string ToString() => Kind switch
    {
        YamlKind.Null => "nothing",
        YamlKind.List => "a list",
        YamlKind.Map => "keys with values",
        _ => _text.Length > MostShownCharacters ? $"\"{_text[..MostShownCharacters]}...\"" : $"\"{_text}\"",
    };

    internal void Add(YamlNode item) => _children!.Add(item);

    internal bool TryAdd(YamlNode key, YamlNode value)
    {
        bool isNew = _values!.TryAdd(key.Text, value);
        if (isNew)
        {
            Add(key);
        }

        return isNew;
    }

    private IReadOnlyList<YamlNode> ChildrenOf(YamlKind kind, string expected) =>
        Kind == kind ? _children! : Kind == YamlKind.Null ? Array.Empty<YamlNode>() : throw Unexpected(expected);

    // The text is not shown, because it may be a password.
    private FormatException Unexpected(string expected) => Error($"expected {expected}, but found {(Kind == YamlKind.Scalar ? "a single value" : this)}");
}
