using System.Runtime.CompilerServices;
using System.Text;
using System.Text.RegularExpressions;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Log.Configuration;
using Compat.Platform.Processes;
using Compat.Text.Settings;

namespace Compat.Brokers.Tests.Configuration;

/// <summary>docs/reference/CONFIGURATION.md, written from the definitions.</summary>
internal static class ConfigurationDocument
{
    private const string Introduction = """
        # Configuration

        Settings have the names, types, defaults and valid values of Apache Kafka 4.4. The broker reads three sources, and a
        later source overrides an earlier one:

        | source | example | notes |
        |---|---|---|
        | file | `--config server.properties` | UTF-8, UTF-16 or Latin-1 |
        | environment | `KAFKA_LOG_RETENTION_MS=1000` | as in Apache Kafka's image: `_` is a dot, `__` an underscore and `___` a hyphen. `CLUSTER_ID` sets `cluster.id` |
        | command line | `--override log.retention.ms=1000` | |

        Names are case-insensitive, and an unknown name causes a warning. An invalid or conflicting value stops the start with a
        non-zero exit code. The error names the setting, the value and its source.

        A listener can override `max.connections` and the [TLS and SASL](../guides/SECURITY.md) settings with
        `listener.name.{listener}.{setting}`.

        The page covers [broker](#broker-settings), [topic](#topic-settings), [group](#group-settings) and
        [client-metrics](#client-metrics-settings) settings. It is [generated](../../CONTRIBUTING.md#add-a-setting) from their definitions.

        """;

    /// <summary>The tables in the order of the page. A setting goes to the first table whose pattern matches its name.</summary>
    private static readonly (string Title, string Pattern)[] BrokerSubjects =
    [
        ("General", @"^(broker\.(id|rack)|node\.|process\.|num\.(recovery|partitions)|request\.|controlled\.|delete\.|auto\.create|default\.)"),
        ("ZooKeeper", @"^zookeeper\."),
        ("Listeners", @"^(listener|advertised\.|inter\.broker|security\.inter)"),
        ("Connections and requests", @"^(socket\.|max\.connection|connections\.max\.idle|connection\.|queued\.|max\.incremental|fetch\.|max\.request)"),
        ("Log directories", @"^(log\.dir|cordoned\.)"),
        ("Segments", @"^log\.(segment|roll|index|preallocate)"),
        ("Retention", @"^log\.(retention|cleanup)"),
        ("Flushing", @"^log\.flush"),
        ("Writes", @"^(min\.insync|log\.message|message\.|max\.decompressed|compression\.)"),
        ("Compaction", @"^log\.cleaner"),
        ("Groups", @"^group\.(?!consumer|share|streams)"),
        ("Committed offsets", @"^offsets?\."),
        ("Consumer groups", @"^group\.consumer\."),
        ("Transactions", @"^(transaction|producer\.)"),
        ("Controller quorum", @"^controller\.(?!quota)"),
        ("Metadata", @"^(metadata\.|broker\.|initial\.|sasl\.mechanism\.controller)"),
        ("Replication", @"^(replica\.(?!alter)|num\.replica|auto\.leader|leader\.imbalance|unclean\.|add\.partitions)"),
        ("Not in Apache Kafka", @"^(cluster\.|java\.|org\.|metrics\.|faults\.|legacy\.)"),
        ("Schema registry", @"^schema\.registry\."),
        ("Web console", @"^console\."),
        ("Seed data", @"^(init\.|create\.topics$)"),
        ("Metrics", @"^telemetry\."),
        ("Quotas", @"quota|throttled|^replica\.alter"),
        ("Security", @"^(authorizer\.|super\.|allow\.|connections\.)"),
        ("TLS", @"^ssl\."),
        ("Delegation tokens", @"^delegation\."),
        ("SASL", @"^sasl\.(?!oauthbearer)"),
        ("OAUTHBEARER login of nodes", @"^sasl\.oauthbearer\.(assertion|client|token|scope$|jwt\.retriever)"),
        ("OAUTHBEARER token validation", @"^sasl\.oauthbearer\."),
        ("Share groups", @"^group\.share\.(?!.*(delivery|lock))"),
        ("Share group delivery", @"^(group\.share|errors)\."),
        ("Share coordinator", @"^share\.coordinator\."),
        ("Streams groups", @"^group\.streams\."),
    ];

    private static readonly (string Title, string Pattern)[] TopicSubjects =
    [
        ("Topic retention and compaction", "retention|clean|compaction"),
        ("Topic records", "^(compression|delivery|errors|max|message)"),
        ("Topic segments and flushing", "^(segment|index|file|flush|preallocate)"),
        ("Topic replication", "replicas|election"),
    ];

    private static readonly (string Title, string Pattern)[] GroupSubjects =
    [
        ("Settings of a consumer group", @"^consumer\."),
        ("Settings of a share group", @"^(share|errors)\."),
        ("Settings of a streams group", @"^streams\."),
    ];

    /// <summary>Where the document is.</summary>
    public static string Path([CallerFilePath] string here = "") =>
        System.IO.Path.GetFullPath(System.IO.Path.Combine(System.IO.Path.GetDirectoryName(here)!, "..", "..", "..", "docs", "reference", "CONFIGURATION.md"));

    /// <summary>The page that lists the topic settings without effect.</summary>
    public static string CompatibilityPath() => System.IO.Path.Combine(System.IO.Path.GetDirectoryName(Path())!, "COMPATIBILITY.md");

    /// <summary>That page with the table as it should be.</summary>
    public static string WriteCompatibility(string text)
    {
        const string Begin = "<!-- topic settings without effect -->\n";
        const string End = "<!-- end -->";
        int from = text.IndexOf(Begin, StringComparison.Ordinal) + Begin.Length;
        StringBuilder table = new("\n| topic setting | reason |\n|---|---|\n");
        foreach (IGrouping<string, ConfigDefinition> reason in TopicConfigs.Catalog.Public.Where(definition => !definition.Effect.IsImplemented).GroupBy(definition => definition.Effect.Reason))
        {
            table.Append($"| {string.Join(", ", reason.Select(definition => Code(definition.Name)))} | {reason.Key} |\n");
        }

        return text[..from] + table.Append('\n') + text[text.IndexOf(End, from, StringComparison.Ordinal)..];
    }

    /// <summary>The document as it should be.</summary>
    public static string Write()
    {
        StringBuilder text = new(Introduction.ReplaceLineEndings("\n"));
        WriteDefaults(text);
        text.Append("\n## Broker settings\n\nA setting with a *change* entry can be changed at run time with IncrementalAlterConfigs.\n")
            .Append("*broker* means for one broker, and *cluster* means for one broker or for all.\n");
        WriteSubjects(text, BrokerConfigs.Catalog.Declared, BrokerSubjects, "change", ChangeOf);
        WriteInternal(text, "broker", BrokerConfigs.Catalog, "change", ChangeOf);
        WriteUnsupported(text, "Broker", BrokerConfigs.Catalog);

        text.Append("\n## Topic settings\n\nThe broker setting in the same row supplies the value for topics that do not set their own.\n");
        WriteSubjects(text, TopicConfigs.Catalog.All, TopicSubjects, "broker setting", SynonymsOf);
        WriteInternal(text, "topic", TopicConfigs.Catalog, "broker setting", SynonymsOf);
        WriteUnsupported(text, "Topic", TopicConfigs.Catalog);

        text.Append("\n## Group settings\n\nThe broker setting in the same row supplies the value for groups that do not set their own.\n");
        WriteSubjects(text, GroupConfigs.Catalog.All, GroupSubjects, "broker setting", SynonymsOf);
        WriteInternal(text, "group", GroupConfigs.Catalog, "broker setting", SynonymsOf);
        WriteUnsupported(text, "Group", GroupConfigs.Catalog);

        text.Append("\n## Client-metrics settings\n\n");
        WriteTable(text, [.. ClientMetricsConfig.Catalog.Public.Where(definition => definition.Effect.IsImplemented)], "broker setting", SynonymsOf);
        WriteUnsupported(text, "Client-metrics", ClientMetricsConfig.Catalog);
        return text.ToString();
    }

    private static void WriteDefaults(StringBuilder text)
    {
        text.Append("\n## Without any configuration\n\nThese defaults differ from Kafka's, so that an unconfigured broker runs as a single node.\n\n");
        text.Append("| setting | value | reason |\n|---|---|---|\n");
        HostProfile host = new(IsContainer: false, DataDirectory: "{application data of the user}/compat/data");
        foreach ((string name, string value, string reason) in BrokerDefaults.On(host))
        {
            text.Append($"| `{name}` | `{value}` | {reason} |\n");
        }

        text.Append("\nInside a container, `listeners` is `PLAINTEXT://:9092`, `schema.registry.listeners` is `http://:8081` and `metrics.host` is not set.\n");
    }

    private static void WriteSubjects(
        StringBuilder text, IEnumerable<ConfigDefinition> definitions, (string Title, string Pattern)[] subjects, string column, Func<ConfigDefinition, string> cellOf)
    {
        ILookup<string, ConfigDefinition> tables = definitions.Where(definition => !definition.IsInternal && definition.Effect.IsImplemented).ToLookup(definition =>
            subjects.FirstOrDefault(subject => Regex.IsMatch(definition.Name, subject.Pattern)).Title
                ?? throw new InvalidOperationException($"No table matches {definition.Name}; extend a pattern in {nameof(ConfigurationDocument)}."));
        foreach ((string title, _) in subjects)
        {
            text.Append($"\n### {title}\n\n");
            WriteTable(text, [.. tables[title]], column, cellOf);
        }
    }

    /// <summary>Omits <paramref name="column"/> if it would be empty in every row.</summary>
    private static void WriteTable(StringBuilder text, ConfigDefinition[] definitions, string column, Func<ConfigDefinition, string> cellOf)
    {
        bool hasColumn = definitions.Any(definition => cellOf(definition).Length > 0);
        text.Append(hasColumn
            ? $"| setting | default | values | {column} | description |\n|---|---|---|---|---|\n"
            : "| setting | default | values | description |\n|---|---|---|---|\n");
        foreach (ConfigDefinition definition in definitions)
        {
            string values = $"{definition.Type.ToString().ToLowerInvariant()} {definition.Rule?.Description}".TrimEnd();
            text.Append($"| `{definition.Name}` | {DefaultOf(definition)} | {Escaped(values)} ")
                .Append(hasColumn ? $"| {cellOf(definition)} " : "")
                .Append($"| {DescriptionOf(definition)} |\n");
        }
    }

    private static void WriteInternal(StringBuilder text, string kind, ConfigCatalog catalog, string column, Func<ConfigDefinition, string> cellOf)
    {
        text.Append($"\n### Internal {kind} settings\n\nThese settings take effect. DescribeConfigs lists an internal setting only for a topic or group that sets it.\n\n");
        WriteTable(text, [.. catalog.All.Where(definition => definition.IsInternal && definition.Effect.IsImplemented)], column, cellOf);
    }

    private static void WriteUnsupported(StringBuilder text, string kind, ConfigCatalog catalog)
    {
        ILookup<bool, ConfigDefinition> byOnlyDefault = catalog.Public.Where(definition => !definition.Effect.IsImplemented).ToLookup(definition => definition.Effect.IsOnlyDefault);
        WriteNames(text, $"{kind} settings without effect", "The broker validates, stores and reports these settings, but ignores their values.", [.. byOnlyDefault[false]]);
        WriteNames(text, $"{kind} settings limited to their default", "The broker refuses any other value.", [.. byOnlyDefault[true]]);
    }

    private static void WriteNames(StringBuilder text, string title, string explanation, ConfigDefinition[] definitions)
    {
        if (definitions.Length == 0)
        {
            return;
        }

        text.Append($"\n### {title}\n\n{explanation}\n\n");
        foreach (IGrouping<string, ConfigDefinition> reason in definitions.GroupBy(definition => definition.Effect.Reason))
        {
            text.Append($"- {string.Join(", ", reason.Select(definition => Code(definition.Name)))}: {reason.Key}\n");
        }
    }

    /// <summary>A broker setting refers to its topic or group setting instead of repeating the description.</summary>
    private static string DescriptionOf(ConfigDefinition definition)
    {
        return ReferenceTo(TopicConfigs.Catalog, "topic") ?? ReferenceTo(GroupConfigs.Catalog, "group") ?? Escaped(definition.Documentation);

        string? ReferenceTo(ConfigCatalog catalog, string kind) => catalog.Public
            .Where(other => !ReferenceEquals(other, definition) && other.Effect.IsImplemented)
            .Where(other => other.Synonyms.Any(synonym => synonym.Name == definition.Name))
            .Where(other => definition.Documentation.EndsWith(other.Documentation, StringComparison.Ordinal))
            .Select(other => $"Default of a {kind}'s [{Code(other.Name)}](#{kind}-settings).")
            .FirstOrDefault();
    }

    private static string DefaultOf(ConfigDefinition definition) =>
        definition.IsRequired ? "(required)" : definition.Default is null ? "null" : definition.Default.Length == 0 ? "\"\"" : Code(definition.Default);

    private static string ChangeOf(ConfigDefinition definition) => definition.UpdateMode switch
    {
        ConfigUpdateMode.PerBroker or ConfigUpdateMode.PerListener => "broker",
        ConfigUpdateMode.ClusterWide => "cluster",
        _ => "",
    };

    private static string SynonymsOf(ConfigDefinition definition) => string.Join(", ", definition.Synonyms.Select(synonym => Code(synonym.Name)));

    private static string Code(string text) => $"`{text}`";

    private static string Escaped(string text) => text.Replace("|", "\\|", StringComparison.Ordinal).Replace("<", "&lt;", StringComparison.Ordinal);
}
