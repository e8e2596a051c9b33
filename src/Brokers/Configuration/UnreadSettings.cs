using Compat.Log.Configuration;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration;

/// <summary>
/// Stored settings that decide which records are removed, and that this release cannot read. Apache Kafka or another release may have
/// written them. Their default could delete records that the stored value keeps.
/// </summary>
internal static class UnreadSettings
{
    /// <summary>Valid settings that suspend retention and compaction, for a topic that is created without such a setting.</summary>
    public static IReadOnlyList<(string Name, string Value)> KeepingAllRecords =>
    [
        ("retention.ms", "-1"),
        ("retention.bytes", "-1"),
        ("min.compaction.lag.ms", $"{long.MaxValue}"),
        ("max.compaction.lag.ms", $"{long.MaxValue}"),
    ];

    /// <summary>Whether a topic has such a setting, or inherits one.</summary>
    /// <param name="own">The topic's stored settings.</param>
    /// <param name="unreadDefaults">The topic settings whose stored default cannot be read.</param>
    public static bool Affect(IReadOnlyDictionary<string, string> own, IReadOnlyList<string> unreadDefaults) =>
        unreadDefaults.Any(name => !own.ContainsKey(name)) || own.Any(entry => IsUnread(entry.Key, entry.Value));

    /// <summary>The topic setting that takes its default from a broker setting, if it decides which records are removed.</summary>
    public static string? TopicSettingOf(string brokerSetting) => TopicConfigs.Catalog.All
        .FirstOrDefault(definition => definition.DecidesRemoval && definition.Synonyms.Any(synonym => synonym.Name == brokerSetting))?.Name;

    /// <summary>The command that corrects a setting.</summary>
    public static string Correction(string entity, string name) =>
        $"kafka-configs --bootstrap-server HOST:PORT --alter {entity} --add-config {name}=VALUE, or --delete-config {name}";

    /// <summary>The values after a change, without the stored ones that are invalid and that the change leaves alone.</summary>
    /// <remarks>Otherwise no single command could correct one of two invalid values.</remarks>
    public static Dictionary<string, string> WithoutUnchanged(
        IReadOnlyDictionary<string, string> values, IReadOnlyDictionary<string, string> existing, Func<string, string, bool> isInvalid) =>
        values.Where(entry => existing.GetValueOrDefault(entry.Key) != entry.Value || !isInvalid(entry.Key, entry.Value)).ToDictionary();

    /// <summary>Whether a topic setting decides which records are removed, and has a value that cannot be read.</summary>
    public static bool IsUnread(string name, string value) =>
        TopicConfigs.Catalog.TryGet(name, out ConfigDefinition? definition) && definition.DecidesRemoval && definition.ProblemWith(value) is not null;
}
