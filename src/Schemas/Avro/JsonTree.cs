using System.Globalization;
using System.Text.Json;
using Compat.Schemas.Formats;

namespace Compat.Schemas.Avro;

/// <summary>
/// A JSON value as Java's Avro sees it: a member that occurs twice has its first position and its last value.
/// Unlike <see cref="JsonElement"/>, it finds a member in constant time and does not keep its whole document alive.
/// </summary>
internal sealed class JsonTree(JsonValueKind kind, string key, string text)
{
    private const int MaxSearched = 8;
    private const int MaxLongLength = 20;

    private Dictionary<string, int>? _positions;

    public JsonValueKind Kind { get; } = kind;

    /// <summary>The value's name, if it is a member of an object.</summary>
    public string Key { get; } = key;

    /// <summary>A string's content, or the JSON of another scalar.</summary>
    public string Text { get; } = text;

    /// <summary>An array's items or an object's members.</summary>
    public JsonTree[] Children { get; private set; } = [];

    /// <summary>Whether the value is a number without a fraction or an exponent.</summary>
    public bool IsInteger => Kind == JsonValueKind.Number && Text.AsSpan().IndexOfAny(".eEIN") < 0;

    public double AsDouble => double.Parse(Text, CultureInfo.InvariantCulture);

    public JsonTree? this[string name] => Find(name, Children.Length) is >= 0 and var position ? Children[position] : null;

    /// <exception cref="SchemaException">The value is nested too deeply, or has a string that is not Unicode.</exception>
    public static JsonTree Of(JsonElement json)
    {
        try
        {
            return Of(json, "", 0);
        }
        catch (InvalidOperationException)
        {
            throw new SchemaException("The value has a string that is not valid Unicode.");
        }
    }

    /// <summary>A member's content if it is a string. Java's Avro ignores a <c>doc</c> or a <c>namespace</c> of another type.</summary>
    public string? StringOf(string name) => this[name] is { Kind: JsonValueKind.String } member ? member.Text : null;

    public bool TryGetLong(out long value)
    {
        value = 0;
        return Text.Length <= MaxLongLength && IsInteger && long.TryParse(Text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out value);
    }

    /// <summary>The value if it is an integer from 0 to <see cref="int.MaxValue"/>, or else -1.</summary>
    public int AsCount() => TryGetLong(out long value) && value is >= 0 and <= int.MaxValue ? (int)value : -1;

    /// <summary>The value in a message.</summary>
    public override string ToString() => Kind switch
    {
        JsonValueKind.Object => "an object",
        JsonValueKind.Array => "an array",
        JsonValueKind.String => SchemaJson.Quote(Text),
        _ => SchemaJson.Printable(Text, 100),
    };

    private static JsonTree Of(JsonElement json, string key, int depth)
    {
        if (json.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array))
        {
            return new JsonTree(json.ValueKind, key, json.ValueKind == JsonValueKind.String ? json.GetString()! : json.GetRawText());
        }

        if (depth == SchemaLimits.MaxDepth)
        {
            throw new SchemaException($"The value is nested deeper than the limit of {SchemaLimits.MaxDepth} levels.");
        }

        var tree = new JsonTree(json.ValueKind, key, "");
        int count = 0;
        if (json.ValueKind == JsonValueKind.Array)
        {
            tree.Children = new JsonTree[json.GetArrayLength()];
            foreach (JsonElement item in json.EnumerateArray())
            {
                tree.Children[count++] = Of(item, "", depth + 1);
            }

            return tree;
        }

        int members = 0;
        foreach (JsonProperty _ in json.EnumerateObject())
        {
            members++;
        }

        tree.Children = new JsonTree[members];
        tree._positions = members > MaxSearched ? new(members) : null;
        foreach (JsonProperty member in json.EnumerateObject())
        {
            string name = member.Name;
            int position = tree.Find(name, count) is >= 0 and var earlier ? earlier : count++;
            tree._positions?.TryAdd(name, position);
            tree.Children[position] = Of(member.Value, name, depth + 1);
        }

        tree.Children = count < members ? tree.Children[..count] : tree.Children;
        return tree;
    }

    private int Find(string name, int count)
    {
        if (_positions is not null)
        {
            return _positions.TryGetValue(name, out int position) ? position : -1;
        }

        for (int i = 0; Kind == JsonValueKind.Object && i < count; i++)
        {
            if (Children[i].Key == name)
            {
                return i;
            }
        }

        return -1;
    }
}
