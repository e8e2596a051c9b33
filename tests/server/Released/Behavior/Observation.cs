using System.Text.Json;
using System.Text.Json.Nodes;

namespace Compat.Server.Tests.Released.Behavior;

/// <summary>What a program did in one case.</summary>
/// <param name="Result">Exit codes, statuses, stored bytes and output.</param>
/// <param name="Members">The paths and types of its JSON output, separated by spaces.</param>
/// <param name="Messages">Standard error. It is not recorded, because wording may change.</param>
internal sealed record Observation(string Result, string Members = "", string Messages = "")
{
    /// <summary>Input that was rejected without any effect. A failed check or expectation is a result, not a refusal.</summary>
    public static Observation Refusal(string outcome, string messages) => new($"refused: {outcome}", Messages: messages);

    public static string MembersOf(JsonNode? json) => string.Join(' ', PathsOf(json, "").Distinct().Order(StringComparer.Ordinal));

    /// <summary>Bytes as one line of ASCII, with %XX for the others.</summary>
    public static string Escape(byte[] bytes) =>
        string.Concat(bytes.Select(each => each is > 32 and < 127 and not (byte)'%' ? $"{(char)each}" : $"%{each:X2}"));

    private static IEnumerable<string> PathsOf(JsonNode? json, string path) => json switch
    {
        JsonObject members => members.SelectMany(member => PathsOf(member.Value, $"{path}.{Uri.EscapeDataString(member.Key)}")),
        JsonArray items => items.SelectMany(item => PathsOf(item, $"{path}[]")).Append($"{path}:Array"),
        null => [$"{path}:Null"],
        _ when json.GetValueKind() is JsonValueKind.True or JsonValueKind.False => [$"{path}:Boolean"],
        _ => [$"{path}:{json.GetValueKind()}"],
    };
}
