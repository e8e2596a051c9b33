namespace Compat.Schemas.Protobuf.Model;

internal enum OptionKind : byte
{
    /// <summary>A quoted string.</summary>
    String,

    /// <summary>A boolean, an enum value, <c>inf</c> or <c>nan</c>.</summary>
    Word,

    Number,

    /// <summary>An assignment to a member, as in <c>(rule).min = 1</c>. The member is the only item.</summary>
    Path,

    /// <summary>A value in braces. The items have distinct names.</summary>
    Message,

    List,
}

/// <summary>An option as it was written, or a part of its value.</summary>
internal sealed class ProtoOption : Element
{
    public OptionKind Kind { get; init; }

    /// <summary>Whether the name is in parentheses.</summary>
    public bool IsCustom { get; set; }

    public string Text { get; init; } = "";

    public IReadOnlyList<ProtoOption> Items { get; init; } = [];

    public bool IsTrue => Text.Equals("true", StringComparison.OrdinalIgnoreCase);

    /// <summary>The items of a list, or else this value alone.</summary>
    public IReadOnlyList<ProtoOption> Values => Kind == OptionKind.List ? Items : new[] { this };

    /// <summary>Groups options by name, in the order of each name's first appearance.</summary>
    public static List<List<ProtoOption>> ByName(IEnumerable<ProtoOption> options)
    {
        var groups = new List<List<ProtoOption>>();
        var named = new Dictionary<string, List<ProtoOption>>();
        foreach (var option in options)
        {
            if (!named.TryGetValue(option.Name, out var group))
            {
                groups.Add(named[option.Name] = group = []);
            }

            group.Add(option);
        }

        return groups;
    }

    public ProtoOption Named(string name) => new() { Name = name, IsCustom = IsCustom, Kind = Kind, Text = Text, Items = Items };

    /// <summary>Turns <c>(rule).min = 1</c> into <c>(rule) = { min: 1 }</c>.</summary>
    public ProtoOption WithoutPath() => Kind != OptionKind.Path ? this
        : new ProtoOption { Name = Name, IsCustom = IsCustom, Kind = OptionKind.Message, Items = new[] { Items[0].WithoutPath() } };
}
