using System.Text.Json;
using System.Text.Json.Nodes;

namespace Compat.Server.Tests.Released.Behavior;

/// <summary>What a program did in one case.</summary>
/// <param name="Result">Exit codes, statuses, stored bytes and output. It must stay the same.</param>
/// <param name="Members">The paths and types of its JSON output, separated by spaces. A later release may add some.</param>
/// <param name="Messages">Standard error. It is not recorded, because wording may change.</param>
internal sealed record Observation(string Result, string Members = "", string Messages = "")
{
    /// <summary>Ends the result of a case that warns. A later release may add it, but may not remove it.</summary>
    public const string WithWarning = " with a warning";

    private const string Refused = "refused: ";

    /// <summary>Whether the input was rejected without any effect. A failed check or expectation is a result, not a refusal.</summary>
    public bool IsRefusal => Result.StartsWith(Refused, StringComparison.Ordinal);

    public static Observation Refusal(string outcome, string messages) => new(Refused + outcome, Messages: messages);

    public static string MembersOf(JsonNode? json) => string.Join(' ', PathsOf(json, "").Distinct().Order(StringComparer.Ordinal));

    /// <summary>Bytes as one line of ASCII, with %XX for the others.</summary>
    public static string Escape(byte[] bytes) =>
        string.Concat(bytes.Select(each => each is > 32 and < 127 and not (byte)'%' ? $"{(char)each}" : $"%{each:X2}"));

    public bool Keeps(string result) => Result == result || Result == result + WithWarning;

    public string[] MembersMissingIn(Observation other) =>
        [.. Members.Split(' ', StringSplitOptions.RemoveEmptyEntries).Except(other.Members.Split(' '))];

    private static IEnumerable<string> PathsOf(JsonNode? json, string path) => json switch
    {
        JsonObject members => members.SelectMany(member => PathsOf(member.Value, $"{path}.{Uri.EscapeDataString(member.Key)}")),
        JsonArray items => items.SelectMany(item => PathsOf(item, $"{path}[]")).Append($"{path}:Array"),
        null => [$"{path}:Null"],
        _ when json.GetValueKind() is JsonValueKind.True or JsonValueKind.False => [$"{path}:Boolean"],
        _ => [$"{path}:{json.GetValueKind()}"],
    };
}
