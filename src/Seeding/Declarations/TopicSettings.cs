using System.Globalization;
using Compat.Log.Configuration;
using Compat.Text;
using Compat.Text.Settings;

namespace Compat.Seeding.Declarations;

/// <summary>Tells the topic settings that are wrong from those that are right elsewhere and cannot work here.</summary>
internal static class TopicSettings
{
    /// <summary>What is wrong with a name that a user has written, or null.</summary>
    public static string? ProblemWithName(string name)
    {
        if (TopicConfigs.Catalog.Contains(name) || IsOfOtherBroker(name))
        {
            return null;
        }

        // Users also write the name of the broker setting, or other separators.
        string typed = name.Replace('_', '.').Replace('-', '.');
        string? meant = TopicConfigs.Catalog.Declared.FirstOrDefault(definition => definition.Synonyms.Any(synonym => synonym.Name == typed))?.Name
            ?? Spelling.Nearest(typed, TopicConfigs.Catalog.Public.Select(definition => definition.Name), Math.Min(typed.Length / 4, 3));
        return $"unknown topic setting {name}; {(meant is null ? "remove it" : $"did you mean {meant}?")}";
    }

    /// <summary>What is wrong with a value that a user has written, or null.</summary>
    public static string? ProblemWithValue(string name, string value) =>
        TopicConfigs.Catalog.TryGet(name, out ConfigDefinition? definition) && !definition.Effect.IsOnlyDefault && !WasValid(name, value)
        && !TopicConfigs.IsRemoved(name) && definition.ProblemWith(value) is { } problem
            ? new ConfigException(name, value, problem).Message
            : null;

    /// <summary>The value, with a number such as <c>1_000</c> or Helm's <c>6.048e+08</c> in plain digits if the setting needs that.</summary>
    public static string Normalize(string name, string value) =>
        ProblemWithValue(name, value) is not null
        && double.TryParse(value.Replace("_", "", StringComparison.Ordinal), NumberStyles.Float, CultureInfo.InvariantCulture, out double number)
        && double.IsInteger(number) && Math.Abs(number) < (1L << 53)
            ? ((long)number).ToString(CultureInfo.InvariantCulture)
            : value;

    /// <summary>Whether this broker accepts a setting. Those that Kafka 4 has removed depend on the controller.</summary>
    public static bool CanWork(string name, string value, bool allowsRemoved = false) =>
        TopicConfigs.Catalog.TryGet(name, out ConfigDefinition? definition) && definition.ProblemWith(value) is null
        && (allowsRemoved || !TopicConfigs.IsRemoved(name)) && !TopicConfigs.WantRemoteStorage(new Dictionary<string, string> { [name] = value });

    /// <summary>Whether two texts are the same value of a setting.</summary>
    public static bool IsSame(string name, string one, string other) => one == other
        || (CanWork(name, one) && CanWork(name, other) && TopicConfigs.Catalog[name] is var definition
            && ConfigText.Format(definition.Parse(one)) == ConfigText.Format(definition.Parse(other)));

    /// <summary>Kafka before version 4 took segments from 14 bytes, and many files ask for less than today's 1 MiB.</summary>
    private static bool WasValid(string name, string value) => name == "segment.bytes" && int.TryParse(value, CultureInfo.InvariantCulture, out int bytes) && bytes >= 14;

    /// <summary>Settings of other vendors' brokers.</summary>
    private static bool IsOfOtherBroker(string name) =>
        name is "write.caching" or "flush.bytes"
        || name.Split('.')[0] is "confluent" or "redpanda" or "warpstream" or "automq" or "diskless" or "inkless" or "bufstream"
        || name.StartsWith("remote.log.msk.", StringComparison.Ordinal)
        || name.Contains("retention.local.target.", StringComparison.Ordinal);
}
