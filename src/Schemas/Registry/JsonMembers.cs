using System.Globalization;
using System.Text.Json;
using Compat.Schemas.Formats;

namespace Compat.Schemas.Registry;

/// <summary>Reads members of requests and records. As in Confluent's registry, null means absent, and a scalar may come in quotes or without.</summary>
/// <remarks>A value of the wrong type is a <see cref="RegistryException"/> with status 400.</remarks>
public static class JsonMembers
{
    /// <summary>A member as text.</summary>
    public static string? Text(this JsonElement parent, string name) => parent.Find(name, out JsonElement value) ? value.AsText(name) : null;

    internal static string AsText(this JsonElement value, string name) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString()!,
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        _ => throw WrongType(name, name == "schema" ? "a string: put the schema in quotes, and escape the quotes inside it" : "a string"),
    };

    internal static int? Number(this JsonElement parent, string name) => parent.Text(name) switch
    {
        null or "" => null,
        var text when int.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out int number) => number,
        _ => throw WrongType(name, "a whole number of 32 bits"),
    };

    internal static bool? Flag(this JsonElement parent, string name) => parent.Text(name) switch
    {
        null or "" => null,
        "true" or "True" or "TRUE" or "1" => true,
        "false" or "False" or "FALSE" or "0" => false,
        _ => throw WrongType(name, "true or false"),
    };

    /// <summary>Finds a member that must be an object or a list.</summary>
    internal static bool Find(this JsonElement parent, string name, JsonValueKind kind, out JsonElement value)
    {
        if (!parent.Find(name, out value))
        {
            return false;
        }

        value.Require(name, kind);
        return true;
    }

    internal static JsonElement Require(this JsonElement value, string name, JsonValueKind kind) =>
        value.ValueKind == kind ? value : throw WrongType(name, kind == JsonValueKind.Array ? "a list" : "an object");

    /// <summary>A member that maps names to texts, sorted by name.</summary>
    internal static SortedDictionary<string, string> SortedTexts(this JsonElement parent, string name)
    {
        SortedDictionary<string, string> texts = new(StringComparer.Ordinal);
        if (parent.Find(name, JsonValueKind.Object, out JsonElement map))
        {
            foreach (JsonProperty member in map.EnumerateObject())
            {
                texts[member.Name] = member.Value.AsText(member.Name);
            }
        }

        return texts;
    }

    /// <summary>A member that lists texts, sorted and without duplicates.</summary>
    internal static SortedSet<string> SortedSet(this JsonElement parent, string name) =>
        parent.Find(name, out JsonElement list) ? list.AsSortedSet(name) : new(StringComparer.Ordinal);

    internal static SortedSet<string> AsSortedSet(this JsonElement list, string name)
    {
        SortedSet<string> texts = new(StringComparer.Ordinal);
        foreach (JsonElement item in list.Require(name, JsonValueKind.Array).EnumerateArray())
        {
            texts.Add(item.AsText(name));
        }

        return texts;
    }

    private static bool Find(this JsonElement parent, string name, out JsonElement value) =>
        parent.TryGetProperty(name, out value) && value.ValueKind != JsonValueKind.Null;

    private static RegistryException WrongType(string name, string expected) => new(400, 400, $"The value of {SchemaJson.Quote(name)} must be {expected}.");
}
