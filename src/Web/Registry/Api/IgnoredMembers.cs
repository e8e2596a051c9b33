using System.Text.Json;
using Compat.Schemas.Formats;

namespace Compat.Web.Registry.Api;

/// <summary>Warns of request members that the registry accepts and drops. A user may rely on them to encrypt or check fields.</summary>
internal sealed class IgnoredMembers(Action<string>? warn)
{
    private const int MaxWarnings = 100;

    private static readonly string[] Names = ["ruleSet", "defaultRuleSet", "overrideRuleSet", "schemaTagsToAdd", "schemaTagsToRemove"];

    private readonly HashSet<string> _warnings = [];

    /// <summary>Warns once for each member and subject.</summary>
    public void Report(JsonElement body, string subject)
    {
        foreach (string name in Names)
        {
            if (!body.TryGetProperty(name, out JsonElement member) || !HasItems(member))
            {
                continue;
            }

            string target = subject.Length == 0 ? "the global config" : $"the subject {SchemaJson.Quote(subject)}";
            string warning = $"The {name} for {target} has no effect: the schema registry does not store a request's rules or tags";
            if (TryRemember(warning))
            {
                warn?.Invoke(warning);
            }
        }
    }

    // Some clients send empty rule sets with every request.
    private static bool HasItems(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Array => value.GetArrayLength() > 0,
        JsonValueKind.Object => value.EnumerateObject().Any(member => HasItems(member.Value)),
        _ => false,
    };

    private bool TryRemember(string warning)
    {
        lock (_warnings)
        {
            return _warnings.Count < MaxWarnings && _warnings.Add(warning);
        }
    }
}
