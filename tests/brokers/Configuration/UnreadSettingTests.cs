using Compat.Brokers.Configuration;
using Compat.Log.Configuration;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Brokers.Tests.Configuration;

/// <summary>Stored settings that Apache Kafka or another release has written.</summary>
public sealed class UnreadSettingTests
{
    private static readonly ConfigResource Topic = ConfigResource.Topic("t");

    private readonly ListLogger<DynamicBrokerConfig> _brokerLog = new();
    private readonly ListLogger<TopicLogConfigs> _topicLog = new();
    private readonly DynamicBrokerConfig _broker;
    private readonly TopicLogConfigs _logs;
    private MetadataImage _image = TestMetadata.Image();

    public UnreadSettingTests()
    {
        _broker = new DynamicBrokerConfig(TestConfig.Load(), _brokerLog);
        _logs = new TopicLogConfigs(_broker, _topicLog);
    }

    [Theory]
    [InlineData("cleanup.policy", "compact,archive")]
    [InlineData("retention.ms", "30d")]
    [InlineData("retention.ms", "-2")]
    [InlineData("retention.bytes", "1G")]
    [InlineData("delete.retention.ms", "-1")]
    [InlineData("min.compaction.lag.ms", "1h")]
    [InlineData("max.compaction.lag.ms", "0")]
    [InlineData("min.cleanable.dirty.ratio", "0.9f")]
    [InlineData("message.timestamp.type", "AppendTime")]
    [InlineData("delivery.delay.ms", "1d")]
    [InlineData("errors.deadletterqueue.group.enable", "yes")]
    public void A_topic_keeps_all_records_until_its_setting_is_corrected(string name, string value)
    {
        Store(Topic, (name, value));

        Assert.True(ConfigOf("t").KeepsAllRecords);
        Assert.False(ConfigOf("other").KeepsAllRecords);
        Assert.Contains($"--alter --entity-type topics --entity-name t --add-config {name}=VALUE", Assert.Single(_topicLog.Lines), StringComparison.Ordinal);

        Store(Topic, (name, null));
        Assert.False(ConfigOf("t").KeepsAllRecords);
    }

    [Fact]
    public void A_setting_that_removes_nothing_does_not_suspend_retention()
    {
        Store(Topic, ("segment.bytes", "1000"), ("no.such.setting", "1"));
        Store(ConfigResource.BrokerDefault, ("log.segment.bytes", "1000"));

        Assert.False(ConfigOf("t").KeepsAllRecords);
    }

    [Theory]
    [InlineData("", "log.cleanup.policy", "archive", "cleanup.policy", "delete", "--entity-default")]
    [InlineData("1", "log.retention.ms", "forever", "retention.ms", "1000", "--entity-name 1")]
    [InlineData("", "log.retention.ms", "-2", "retention.ms", "1000", "--entity-default")]
    [InlineData("", "log.retention.hours", "9000", "retention.ms", "1000", "--entity-default")]
    public void A_broker_s_default_protects_the_topics_that_inherit_it(string broker, string name, string value, string ownName, string ownValue, string entity)
    {
        var resource = new ConfigResource(ConfigResourceType.Broker, broker);
        Store(Topic, (ownName, ownValue));
        Store(resource, (name, value));

        Assert.True(ConfigOf("other").KeepsAllRecords);
        Assert.False(ConfigOf("t").KeepsAllRecords);
        Assert.Contains(_brokerLog.Lines, line => line.Contains($"--entity-type brokers {entity} --add-config {name}=VALUE", StringComparison.Ordinal));

        Store(resource, (name, null));
        Assert.False(ConfigOf("other").KeepsAllRecords);
    }

    [Fact]
    public void A_valid_default_that_is_ignored_with_a_contradiction_protects_too()
    {
        Store(ConfigResource.BrokerDefault, ("log.cleanup.policy", "compact"), ("log.roll.ms", "0"));

        Assert.True(ConfigOf("t").KeepsAllRecords);
    }

    [Fact]
    public void A_repeated_entry_counts_once_in_stored_and_static_values()
    {
        Store(ConfigResource.BrokerDefault, ("log.cleanup.policy", "compact,delete,compact"));
        Store(Topic, ("cleanup.policy", "compact, compact"));
        BrokerConfig started = TestConfig.Load("log.cleanup.policy=compact,compact");

        Assert.True(ConfigOf("t") is { CleanupCompact: true, CleanupDelete: false, KeepsAllRecords: false });
        Assert.True(ConfigOf("other") is { CleanupCompact: true, CleanupDelete: true, KeepsAllRecords: false });
        Assert.Contains("repeats an entry", Assert.Single(_topicLog.Lines), StringComparison.Ordinal);
        Assert.Equal("compact", started.Static["log.cleanup.policy"]);
        Assert.Contains("repeats an entry", Assert.Single(started.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ConfigResourceType.Topic, "cleanup.policy", ErrorCode.None)]
    [InlineData(ConfigResourceType.Broker, "log.cleanup.policy", ErrorCode.InvalidRequest)]
    public void As_in_Kafka_only_a_change_of_the_broker_s_policy_refuses_a_repeated_entry(ConfigResourceType type, string name, ErrorCode expected) =>
        Assert.Equal(expected, Validate(type, new() { [name] = "compact,compact" }, existing: []));

    [Theory]
    [InlineData(ConfigResourceType.Topic, "retention.ms", "segment.bytes")]
    [InlineData(ConfigResourceType.Broker, "log.retention.ms", "log.segment.bytes")]
    public void One_of_two_invalid_values_can_be_corrected(ConfigResourceType type, string name, string other)
    {
        Dictionary<string, string> existing = new() { [name] = "30d", [other] = "1000" };

        Assert.Equal(ErrorCode.None, Validate(type, new(existing) { [name] = "-1" }, existing));
        Assert.NotEqual(ErrorCode.None, Validate(type, new(existing) { [name] = "31d" }, existing));
    }

    private ErrorCode Validate(ConfigResourceType type, Dictionary<string, string> values, Dictionary<string, string> existing) =>
        new ConfigValidator(_broker).Validate(new ConfigResource(type, "1"), values, existing).Code;

    private void Store(ConfigResource resource, params (string Name, string? Value)[] values) =>
        _image = TestMetadata.Publish(TestMetadata.Change(_image, resource, values), _broker);

    private LogConfig ConfigOf(string topic) => _logs.Of(_image, topic);
}
