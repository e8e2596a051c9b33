using System.Collections;

namespace Compat.Text.Yaml;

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
/// or map. A node is a view that is created on access, so compare contents and not references.
/// </summary>
public sealed class YamlNode
{
    private const int MostShownCharacters = 100;

    private readonly YamlStore _store;

    internal YamlNode(YamlStore store, int id)
    {
        _store = store;
        Id = id;
    }

    /// <summary>Its kind.</summary>
    public YamlKind Kind => _store.KindOf(Id);

    /// <summary>The file's name in messages.</summary>
    public string File => _store.File;

    /// <summary>The line on which it begins, from 1.</summary>
    public long Line => _store.LineOf(Id);

    /// <summary>File and line, such as <c>topics.yaml:12</c>.</summary>
    public string Origin => $"{File}:{Line}";

    /// <summary>Whether it has an anchor, so that other places can refer to it.</summary>
    public bool HasAnchor => _store.HasAnchor(Id);

    /// <summary>The text of a scalar.</summary>
    public string Text => Kind == YamlKind.Scalar ? _store.TextOf(Id) : throw Unexpected("a single value");

    /// <summary>The items of a list.</summary>
    public IReadOnlyList<YamlNode> Items => ChildrenOf(YamlKind.List, "a list");

    /// <summary>The keys of a map in the order of the file. Merged keys come last.</summary>
    public IReadOnlyList<YamlNode> Keys => ChildrenOf(YamlKind.Map, "keys with values");

    internal int Id { get; }

    /// <summary>The value of one of <see cref="Keys"/>, which may be of the kind <see cref="YamlKind.Null"/>.</summary>
    public YamlNode ValueOf(YamlNode key) => new(_store, _store.Find(Id, key.Text)!.Value);

    /// <summary>The value of a key; null if the key is missing or has no value.</summary>
    public YamlNode? Find(string key)
    {
        if (Keys.Count == 0 || _store.Find(Id, key) is not { } value || _store.KindOf(value) == YamlKind.Null)
        {
            return null;
        }

        return new YamlNode(_store, value);
    }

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
        _ => Text.Length > MostShownCharacters ? $"\"{Text[..MostShownCharacters]}...\"" : $"\"{Text}\"",
    };

    private Children ChildrenOf(YamlKind kind, string expected)
    {
        if (Kind != kind && Kind != YamlKind.Null)
        {
            throw Unexpected(expected);
        }

        return new Children(_store, Id, step: kind == YamlKind.Map ? 2 : 1);
    }

    // The text is not shown, because it may be a password.
    private FormatException Unexpected(string expected) => Error($"expected {expected}, but found {(Kind == YamlKind.Scalar ? "a single value" : this)}");

    private sealed class Children(YamlStore store, int parent, int step) : IReadOnlyList<YamlNode>
    {
        public int Count => store.ChildCount(parent) / step;

        public YamlNode this[int index]
        {
            get
            {
                ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)index, (uint)Count, nameof(index));
                return new YamlNode(store, store.Child(parent, index * step));
            }
        }

        public IEnumerator<YamlNode> GetEnumerator() => Enumerable.Range(0, Count).Select(index => this[index]).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
