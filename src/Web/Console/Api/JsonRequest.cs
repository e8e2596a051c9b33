using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Compat.Text;

namespace Compat.Web.Console.Api;

/// <summary>What happens to a member that the request's record does not declare.</summary>
internal enum UnknownMembers
{
    Refuse,
    Ignore,
}

/// <summary>Reads a request into its record. Errors have status 400 and name the JSON member, where the serializer would name .NET types.</summary>
internal static class JsonRequest
{
    /// <param name="text">The JSON text, which the result refers to.</param>
    /// <param name="subject">The subject of an error message, such as "Line 3".</param>
    public static JsonElement ParseObject(ReadOnlyMemory<byte> text, string subject)
    {
        text = text[SavedText.LengthOfUtf8Mark(text.Span)..];
        JsonElement root;
        try
        {
            root = JsonDocument.Parse(text).RootElement;
            JsonStrings.ThrowIfNotUnicode(text.Span);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw ConsoleException.BadRequest($"{subject} is not valid JSON: {e.Message}");
        }

        if (root.ValueKind != JsonValueKind.Object)
        {
            throw ConsoleException.BadRequest($"{subject} must be a JSON object.");
        }

        return root;
    }

    public static T Read<T>(JsonElement json, JsonTypeInfo<T> type, UnknownMembers unknown = UnknownMembers.Refuse)
        where T : class
    {
        if (json.ValueKind != JsonValueKind.Object)
        {
            throw ConsoleException.BadRequest($"Expected a JSON object with the member {type.Properties.FirstOrDefault()?.Name}.");
        }

        if (unknown == UnknownMembers.Refuse)
        {
            CheckNames(json, type);
        }

        CheckKinds(json, type);
        try
        {
            return json.Deserialize(type)!;
        }
        catch (JsonException e)
        {
            throw ConsoleException.BadRequest($"The value at {ConsoleException.Quote(e.Path ?? "$")} has the wrong type.");
        }
    }

    private static void CheckNames(JsonElement json, JsonTypeInfo type)
    {
        string[] names = [.. type.Properties.Select(property => property.Name)];
        foreach (JsonProperty member in json.EnumerateObject())
        {
            if (Array.IndexOf(names, member.Name) < 0)
            {
                throw ConsoleException.BadRequest(
                    $"The member {ConsoleException.Quote(member.Name)} is unknown. The known ones are: {string.Join(", ", names)}.");
            }
        }
    }

    private static void CheckKinds(JsonElement json, JsonTypeInfo type)
    {
        foreach (JsonPropertyInfo property in type.Properties)
        {
            if (json.TryGetProperty(property.Name, out JsonElement member) && Mismatch(property, member.ValueKind) is { } expected)
            {
                throw ConsoleException.BadRequest($"{property.Name} must be {expected}.");
            }
        }
    }

    /// <summary>What the property takes, or null if it takes this kind of value.</summary>
    private static string? Mismatch(JsonPropertyInfo property, JsonValueKind kind)
    {
        Type type = property.PropertyType;
        if (kind == JsonValueKind.Null)
        {
            return null;
        }

        if (type == typeof(string))
        {
            return kind == JsonValueKind.String ? null : "a string";
        }

        if (type == typeof(bool) || type == typeof(bool?))
        {
            return kind is JsonValueKind.True or JsonValueKind.False ? null : "true or false";
        }

        return property.Options.GetTypeInfo(type).Kind switch
        {
            JsonTypeInfoKind.Enumerable when kind != JsonValueKind.Array => "an array",
            JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary when kind != JsonValueKind.Object => "an object",
            _ => null,
        };
    }
}
