using Compat.Brokers.Configuration;
using Compat.Coordination.Groups;
using Compat.Replication.Metadata;

namespace Compat.Brokers.Tests.Configuration;

public class GroupConfigsTests
{
    private static readonly ConfigResource Group = new(ConfigResourceType.Group, "a");

    [Fact]
    public void Groups_without_settings_share_one_object_and_a_change_replaces_it()
    {
        BrokerConfig broker = TestConfig.Load();
        MetadataImage image = TestMetadata.Image();
        var configs = new GroupConfigs(() => broker, () => image);
        GroupCoordinatorConfig shared = configs.Of("a");
        Assert.Same(shared, configs.Of("b"));

        image = TestMetadata.Image((Group, "consumer.session.timeout.ms", "46000"));
        Assert.Equal(46_000, configs.Of("a").Consumer.SessionTimeoutMs);
        Assert.Same(configs.Of("a"), configs.Of("a"));
        Assert.Same(shared, configs.Of("b"));
        image = TestMetadata.Publish(TestMetadata.Change(image, Group, ("consumer.session.timeout.ms", "50000")));
        Assert.Equal(50_000, configs.Of("a").Consumer.SessionTimeoutMs);

        broker = TestConfig.Load("group.consumer.heartbeat.interval.ms=6000");
        Assert.Equal((6_000, 6_000), (configs.Of("a").Consumer.HeartbeatIntervalMs, configs.Of("b").Consumer.HeartbeatIntervalMs));
    }

    [Theory]
    [InlineData("1000", 45_000)]
    [InlineData("90000", 60_000)]
    [InlineData("soon", 50_000)]
    public void A_stored_value_is_limited_to_the_brokers_bounds_and_an_invalid_one_is_ignored(string stored, int expected)
    {
        BrokerConfig broker = TestConfig.Load("group.share.session.timeout.ms=50000");
        MetadataImage image = TestMetadata.Image((Group, "share.session.timeout.ms", stored));

        Assert.Equal(expected, new GroupConfigs(() => broker, () => image).Of("a").Share.SessionTimeoutMs);
    }
}
