using System.Text.Json;

namespace Compat.Web.Console.Api;

/// <summary>Reads the members of a JSON object. A missing member or <c>null</c> gives null, and a wrong type throws status 400.</summary>
internal static class JsonFields
{
    /// <param name="text">The JSON text, which the result refers to.</param>
    /// <param name="subject">The subject of an error message, such as "Line 3".</param>
    public static JsonElement ParseObject(ReadOnlyMemory<byte> text, string subject) => JsonRequest.ParseObject(text, subject);

    /// <summary>A member of any type. Its kind is Undefined if it is missing or <c>null</c>.</summary>
    public static JsonElement Member(this JsonElement json, string name) =>
        json.ValueKind != JsonValueKind.Object ? throw ConsoleException.BadRequest($"Expected a JSON object with the member {name}.")
        : json.TryGetProperty(name, out JsonElement member) && member.ValueKind != JsonValueKind.Null ? member : default;

    public static string? Text(this JsonElement json, string name) => json.Member(name) is var member && Has(member, JsonValueKind.String, name, "a string") ? member.GetString() : null;

    public static string RequiredText(this JsonElement json, string name) => json.Text(name) ?? throw ConsoleException.BadRequest($"The member {name} is missing.");

    /// <summary>A whole number, which may be in a string, because JavaScript's numbers cannot hold 64 bits.</summary>
    public static long? Number(this JsonElement json, string name, long min = 0, long max = long.MaxValue) =>
        json.Member(name) is { ValueKind: not JsonValueKind.Undefined } member ? ConsoleCall.ParseNumber(name, member.ToString(), min, max) : null;

    public static bool Flag(this JsonElement json, string name, bool fallback = false) => json.Member(name).ValueKind switch
    {
        JsonValueKind.Undefined => fallback,
        JsonValueKind.True => true,
        JsonValueKind.False => false,
        _ => throw ConsoleException.BadRequest($"{name} must be true or false."),
    };

    /// <summary>The items of an array; none if it is missing.</summary>
    public static JsonElement.ArrayEnumerator Items(this JsonElement json, string name) =>
        (json.Member(name) is var member && Has(member, JsonValueKind.Array, name, "an array") ? member : JsonDocument.Parse("[]").RootElement).EnumerateArray();

    /// <summary>The members of an object; none if it is missing.</summary>
    public static JsonElement.ObjectEnumerator Members(this JsonElement json, string name) =>
        (json.Member(name) is var member && Has(member, JsonValueKind.Object, name, "an object") ? member : JsonDocument.Parse("{}").RootElement).EnumerateObject();

    /// <summary>Throws status 400 for any other member, so that a misspelled one is not ignored.</summary>
    public static void AllowOnly(this JsonElement json, params string[] names)
    {
        foreach (JsonProperty member in json.EnumerateObject())
        {
            if (Array.IndexOf(names, member.Name) < 0)
            {
                throw ConsoleException.BadRequest($"The member {ConsoleException.Quote(member.Name)} is unknown. The known ones are: {string.Join(", ", names)}.");
            }
        }
    }

    private static bool Has(JsonElement member, JsonValueKind kind, string name, string type) =>
        member.ValueKind == kind || (member.ValueKind == JsonValueKind.Undefined ? false : throw ConsoleException.BadRequest($"{name} must be {type}."));
}
