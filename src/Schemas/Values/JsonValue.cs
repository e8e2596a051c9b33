using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Compat.Schemas.Formats;

namespace Compat.Schemas.Values;

/// <summary>
/// An immutable JSON value. Unlike <see cref="JsonElement"/>, it finds members and items in constant time, knows its path, and has an identity. Of two members
/// with one name, the last one counts.
/// </summary>
internal sealed class JsonValue
{
    private readonly JsonValue[]? _items;
    private readonly Dictionary<string, JsonValue>? _members;
    private readonly int _index;
    private int _hash;

    private JsonValue(JsonElement element, JsonValue? parent, string? name, int index)
    {
        Kind = element.ValueKind;
        Parent = parent;
        Name = name!;
        _index = index;
        Depth = parent is null ? 0 : parent.Depth + 1;
        if (Depth >= SchemaLimits.MaxDepth && Kind is JsonValueKind.Object or JsonValueKind.Array)
        {
            throw new SchemaException($"The value is nested deeper than the limit of {SchemaLimits.MaxDepth} levels.");
        }

        int count = 0;
        switch (Kind)
        {
            case JsonValueKind.Object:
                _members = [];
                foreach (JsonProperty member in element.EnumerateObject())
                {
                    string key = member.Name;
                    _members[key] = new JsonValue(member.Value, this, key, 0);
                }

                _items = new JsonValue[_members.Count];
                _members.Values.CopyTo(_items, 0);
                break;
            case JsonValueKind.Array:
                _items = new JsonValue[element.GetArrayLength()];
                foreach (JsonElement item in element.EnumerateArray())
                {
                    _items[count] = new JsonValue(item, this, null, count);
                    count++;
                }

                break;
            case JsonValueKind.String:
                Text = element.GetString()!;
                break;
            case JsonValueKind.Number:
                Text = element.GetRawText();
                Number = new JsonNumber(Text);
                break;
            default:
                Text = Kind == JsonValueKind.True ? "true" : Kind == JsonValueKind.False ? "false" : "null";
                break;
        }
    }

    // A member's name as a value of its own, at the member's path.
    private JsonValue(JsonValue member)
    {
        Kind = JsonValueKind.String;
        Parent = member.Parent;
        Name = Text = member.Name;
        Depth = member.Depth;
    }

    private JsonValue(JsonValue original, string number)
        : this(original)
    {
        Kind = JsonValueKind.Number;
        Text = number;
    }

    public JsonValueKind Kind { get; }

    public JsonValue? Parent { get; }

    /// <summary>The name under which the parent has this value. Only members of objects have one.</summary>
    public string Name { get; }

    public int Depth { get; }

    /// <summary>The content of a string, or another scalar as it was written.</summary>
    public string Text { get; } = "";

    public JsonNumber? Number { get; }

    /// <summary>The items of an array, or the members of an object in their order.</summary>
    public JsonValue[] Children => _items ?? [];

    public bool IsObject => Kind == JsonValueKind.Object;

    public bool IsArray => Kind == JsonValueKind.Array;

    public bool IsString => Kind == JsonValueKind.String;

    public bool IsBoolean => Kind is JsonValueKind.True or JsonValueKind.False;

    public bool IsTrue => Kind == JsonValueKind.True;

    public bool IsFalse => Kind == JsonValueKind.False;

    /// <summary>Whether the value is a number that is written without a fraction or an exponent.</summary>
    public bool IsInteger => Number is not null && Text.AsSpan().IndexOfAny(".eE") < 0;

    public double AsDouble => double.Parse(Text, CultureInfo.InvariantCulture);

    /// <summary>The JSON pointer of this value, for a message.</summary>
    public string Path => Parent is null ? "#"
        : Parent.Path + "/" + (Parent.IsArray ? _index.ToString(CultureInfo.InvariantCulture) : SchemaJson.Printable(Name, 100).Replace("~", "~0").Replace("/", "~1"));

    /// <summary>A hash code that agrees with <see cref="IsSameAs"/>.</summary>
    public int Hash => _hash != 0 ? _hash : _hash = ComputeHash() | 1;

    public JsonValue? this[string name] => _members is not null && _members.TryGetValue(name, out JsonValue? member) ? member : null;

    /// <exception cref="SchemaException">The value exceeds a limit, or has a string that is not Unicode.</exception>
    public static JsonValue From(JsonElement element)
    {
        try
        {
            return new JsonValue(element, null, null, 0);
        }
        catch (InvalidOperationException)
        {
            throw new SchemaException("The value has a string that is not valid Unicode, such as half of a surrogate pair.");
        }
    }

    /// <summary>The value that a callback writes.</summary>
    public static JsonValue WrittenBy(Action<Utf8JsonWriter> write)
    {
        var text = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(text))
        {
            write(json);
        }

        return From(SchemaJson.Parse(text.WrittenSpan, "The value"));
    }

    public JsonValue NameAsValue() => new(this);

    /// <summary>A fraction that takes this member's place. It may be NaN or an infinity, so it has no exact <see cref="Number"/>.</summary>
    public JsonValue AsNumber(string number) => new(this, number);

    public bool TryGetLong(out long value)
    {
        value = 0;
        return IsInteger && long.TryParse(Text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out value);
    }

    /// <summary>The value if it is an integer from 0 to <see cref="int.MaxValue"/>, or else -1.</summary>
    public int AsCount() => TryGetLong(out long value) && value is >= 0 and <= int.MaxValue ? (int)value : -1;

    /// <summary>The member's text, if it is a string.</summary>
    public string? StringAt(string name) => this[name] is { IsString: true } member ? member.Text : null;

    /// <summary>Equality as JSON Schema defines it: numbers by value, and members in any order.</summary>
    public bool IsSameAs(JsonValue other)
    {
        if (Kind != other.Kind || Hash != other.Hash || Children.Length != other.Children.Length)
        {
            return false;
        }

        for (int i = 0; i < Children.Length; i++)
        {
            if ((IsArray ? other.Children[i] : other[Children[i].Name])?.IsSameAs(Children[i]) != true)
            {
                return false;
            }
        }

        return Number is null ? Text == other.Text : Number.CompareTo(other.Number!) == 0;
    }

    /// <summary>Like <see cref="IsSameAs"/>, but the objects of the other value may leave out members.</summary>
    /// <param name="part">The other value.</param>
    /// <param name="isEquivalent">Accepts further pairs of an own value and a scalar of the other.</param>
    public bool Contains(JsonValue part, Func<JsonValue, JsonValue, bool>? isEquivalent = null) => part.Kind switch
    {
        JsonValueKind.Object => IsObject && part.Children.All(member => this[member.Name]?.Contains(member, isEquivalent) == true),
        JsonValueKind.Array => IsArray && Children.Length == part.Children.Length
            && Children.Zip(part.Children).All(pair => pair.First.Contains(pair.Second, isEquivalent)),
        _ => IsSameAs(part) || isEquivalent?.Invoke(this, part) == true,
    };

    /// <summary>The value as compact JSON.</summary>
    public string ToJson(JsonStyle style) => Write(new StringBuilder(), style, int.MaxValue).ToString();

    /// <summary>The beginning of the value, for a message.</summary>
    public override string ToString() => SchemaJson.Printable(Write(new StringBuilder(), JsonStyle.AsWritten, 100).ToString(), 100);

    private StringBuilder Write(StringBuilder json, JsonStyle style, int enough)
    {
        if (_items is null)
        {
            return IsString ? json.AppendJsonString(Text.AsSpan(0, Math.Min(Text.Length, enough)))
                : json.Append(Number is null || style == JsonStyle.AsWritten ? Text : Number.ToString());
        }

        string[]? sorted = style == JsonStyle.Normalized && _members is not null ? [.. _members.Keys] : null;
        sorted.AsSpan().Sort(string.CompareOrdinal);
        json.Append(IsArray ? '[' : '{');
        for (int i = 0; i < _items.Length && json.Length <= enough; i++)
        {
            JsonValue child = sorted is null ? _items[i] : _members![sorted[i]];
            json.Append(i == 0 ? "" : ",");
            child.Write(IsArray ? json : json.AppendJsonString(child.Name.AsSpan(0, Math.Min(child.Name.Length, enough))).Append(':'), style, enough);
        }

        return json.Append(IsArray ? ']' : '}');
    }

    private int ComputeHash()
    {
        int hash = Number?.Hash ?? Text.GetHashCode();
        foreach (JsonValue child in Children)
        {
            hash = IsArray ? HashCode.Combine(hash, child.Hash) : hash + HashCode.Combine(child.Name.GetHashCode(), child.Hash);
        }

        return HashCode.Combine(hash, (int)Kind);
    }
}

/// <summary>How a value is written.</summary>
internal enum JsonStyle
{
    /// <summary>Numbers keep their spelling.</summary>
    AsWritten,

    /// <summary>Numbers are spelled as Confluent's registry stores them.</summary>
    Stored,

    /// <summary>Members are also sorted.</summary>
    Normalized,
}

/// <summary>Compares values by their content.</summary>
internal sealed class SameJson : IEqualityComparer<JsonValue>
{
    public static HashSet<JsonValue> SetOf(JsonValue[] values)
    {
        var set = new HashSet<JsonValue>(values.Length, new SameJson());
        foreach (JsonValue value in values)
        {
            set.Add(value);
        }

        return set;
    }

    public bool Equals(JsonValue? x, JsonValue? y) => x!.IsSameAs(y!);

    public int GetHashCode(JsonValue obj) => obj.Hash;
}
