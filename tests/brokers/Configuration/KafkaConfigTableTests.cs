using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Description;
using Compat.Text.Settings;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Configuration;

/// <summary>Compares DescribeConfigs with recorded tables of Apache Kafka's responses.</summary>
[Trait("Needs", "Recordings")]
public class KafkaConfigTableTests
{
    /// <summary>What differs because this broker does, with the columns that do.</summary>
    private static readonly Dictionary<string, string[]> OwnWays = new()
    {
        // They cannot be changed while this broker runs.
        ["listeners"] = ["read-only"],
        ["listener.security.protocol.map"] = ["read-only"],

        // This broker has other defaults (BrokerDefaults).
        ["log.dir"] = ["value"],
        ["socket.receive.buffer.bytes"] = ["value"],
        ["group.consumer.assignment.interval.ms"] = ["value"],
        ["consumer.assignment.interval.ms"] = ["value"],
        ["group.share.assignment.interval.ms"] = ["value"],
        ["share.assignment.interval.ms"] = ["value"],
        ["group.streams.assignment.interval.ms"] = ["value"],
        ["streams.assignment.interval.ms"] = ["value"],
        ["group.streams.initial.rebalance.delay.ms"] = ["value"],
        ["streams.initial.rebalance.delay.ms"] = ["value"],
        ["socket.send.buffer.bytes"] = ["value"],
        ["log.flush.interval.messages"] = ["value"],
        ["flush.messages"] = ["value"],
    };

    // Its default and its place among the topic settings are not Kafka's yet.
    private const string Pending = "max.decompressed.message.bytes";

    private static readonly Dictionary<string, string> None = [];

    [Fact]
    public void A_broker_is_described_as_Kafka_describes_it() =>
        AssertSame("broker", describer => describer.Broker().IntersectBy(KafkaSettings.Of("broker"), entry => entry.Name));

    [Fact]
    public void The_default_of_all_brokers_is_described_as_Kafka_describes_it() => AssertSame("broker-cluster-wide", describer => describer.BrokerDefaults());

    [Fact]
    public void A_topic_is_described_as_Kafka_describes_it() => AssertSame("topic", describer => describer.Topic(None).IntersectBy(KafkaSettings.Of("topic"), entry => entry.Name));

    [Fact]
    public void A_group_is_described_as_Kafka_describes_it() => AssertSame("group", describer => describer.Group(None).IntersectBy(KafkaSettings.Of("group"), entry => entry.Name));

    [Fact]
    public void A_subscription_to_client_metrics_is_described_as_Kafka_describes_it() => AssertSame("client-metrics", describer => describer.ClientMetrics(None));

    private static void AssertSame(string table, Func<ConfigDescriber, IEnumerable<ConfigEntry>> describe)
    {
        ConfigDescriber describer = new(LikeKafka());
        Row[] expected = [.. Read(table)];
        DescribeConfigsResponse.DescribeConfigsResourceResult[] described = [.. describe(describer).Where(entry => entry.Name != Pending).Select(entry => entry.ToResult(includeSynonyms: true, includeDocumentation: true))];

        Assert.Equal(expected.Select(row => row.Name), described.Select(entry => entry.Name));
        Assert.Equal(expected.Select(WithoutOwnWays), described.Select(entry => WithoutOwnWays(Of(entry))));
        Assert.All(described, entry => Assert.NotEmpty(entry.Documentation!));
    }

    /// <summary>A broker with the settings that Kafka's had in its file and from its cluster.</summary>
    private static BrokerConfig LikeKafka()
    {
        IEnumerable<Row> given = Read("broker").Where(row => row.Source == "broker file" && row.Name != "broker.id");
        return TestConfig.LoadFile(string.Join('\n', given.Select(row => $"{row.Name}={row.Value}")))
            .WithDynamic(Read("broker-cluster-wide").ToDictionary(row => row.Name, row => row.Value!), None);
    }

    private static IEnumerable<Row> Read(string table) =>
        from line in File.ReadLines(Path.Combine(Folder(), table + ".tsv")).Skip(1)
        let columns = line.Split('\t')
        where columns[0] != Pending
        select new Row(columns[0], columns[1], columns[2] == "None" ? null : columns[2], columns[4], columns[5], columns[6], columns[7]);

    private static string Folder() => Recordings.PathOf("transcripts/security/configs");

    private static Row Of(DescribeConfigsResponse.DescribeConfigsResourceResult entry) => new(
        entry.Name,
        ((ConfigType)entry.ConfigType).ToString().ToLowerInvariant(),
        entry.Value,
        entry.ReadOnly ? "true" : "false",
        entry.IsSensitive ? "true" : "false",
        SourceName(entry.ConfigSource),
        entry.Synonyms.Count == 0 ? "-" : string.Join(", ", entry.Synonyms.Select(synonym => $"{synonym.Name} ({SourceName(synonym.Source)})")));

    private static string SourceName(sbyte source) => (ConfigSource)source switch
    {
        ConfigSource.StaticBroker => "broker file",
        ConfigSource.DynamicDefaultBroker => "cluster-wide dynamic",
        ConfigSource.Default => "default",
        ConfigSource other => other.ToString(),
    };

    private static Row WithoutOwnWays(Row row)
    {
        string[] columns = OwnWays.GetValueOrDefault(row.Name, []);
        return row with
        {
            Value = columns.Contains("value") ? null : row.Value,
            ReadOnly = columns.Contains("read-only") ? "" : row.ReadOnly,
            Source = columns.Contains("source") ? "" : row.Source,
            Synonyms = columns.Contains("synonyms") ? "" : row.Synonyms,
        };
    }

    private sealed record Row(string Name, string Type, string? Value, string ReadOnly, string Sensitive, string Source, string Synonyms);
}
