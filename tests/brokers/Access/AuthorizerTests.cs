using System.Net;
using Compat.Brokers.Configuration;
using Compat.Brokers.Security;
using Compat.Brokers.Tests.Configuration;
using Compat.Brokers.Tests.Hosting;
using Compat.Platform.Network;
using Compat.Replication.Metadata;
using Compat.Text.Settings;
using Compat.Wire;
using Compat.Wire.Messages;
using Rule = Compat.Wire.Messages.CreateAclsRequest.AclCreation;

namespace Compat.Brokers.Tests.Access;

/// <summary>Who may do what, by rules alone.</summary>
public class AuthorizerTests
{
    private const string Alice = "User:alice";

    [Theory]
    [InlineData("orders", AclOperation.Read, "10.0.0.1", true, "allowed")]
    [InlineData("orders", AclOperation.Describe, "10.0.0.1", true, "whoever reads may see")]
    [InlineData("orders", AclOperation.Write, "10.0.0.1", false, "no rule")]
    [InlineData("secret-orders", AclOperation.Read, "10.0.0.1", false, "denied by its prefix")]
    [InlineData("secret-orders", AclOperation.Describe, "10.0.0.1", true, "that somebody may not read does not hide it")]
    [InlineData("near", AclOperation.Write, "10.0.0.1", true, "allowed from this address")]
    [InlineData("near", AclOperation.Write, "10.0.0.2", false, "not from another")]
    [InlineData("range", AclOperation.Write, "10.1.2.3", true, "allowed from a range")]
    [InlineData("range", AclOperation.Write, "10.2.2.3", false, "outside of the range")]
    [InlineData("all", AclOperation.AlterConfigs, "10.0.0.1", true, "all is everything")]
    public async Task Rules_decide(string topic, AclOperation operation, string host, bool isAllowed, string why)
    {
        Authorizer authorizer = await With(
            false,
            Of("*", AclOperation.Read), Of("secret-", AclOperation.Read, pattern: 4, permission: 2), Of("near", AclOperation.Write, host: "10.0.0.1"),
            Of("range", AclOperation.Write, host: "10.1.0.0/16"), Of("all", (AclOperation)2, principal: "User:*"));

        Assert.True(authorizer.Allows(new Principal("User", "alice"), IPAddress.Parse(host), operation, AclResourceType.Topic, topic) == isAllowed, why);
    }

    [Fact]
    public async Task Without_a_rule_the_setting_decides_and_super_users_are_asked_nothing()
    {
        Authorizer open = await With(true, Of("orders", AclOperation.Read));
        Authorizer closed = await With(false, Of("orders", AclOperation.Read, principal: "User:root", permission: 2));

        Assert.True(Asks(open, "bob", "other"));
        Assert.False(Asks(open, "bob", "orders"));
        Assert.False(Asks(closed, "bob", "other"));
        Assert.True(Asks(closed, "root", "orders"));

        static bool Asks(Authorizer authorizer, string user, string topic) =>
            authorizer.Allows(new Principal("User", user), IPAddress.Loopback, AclOperation.Read, AclResourceType.Topic, topic);
    }

    [Theory]
    [InlineData(true, "bob", true, "no rule is about most topics")]
    [InlineData(false, "bob", false, "nothing allows it")]
    [InlineData(false, "alice", true, "one topic behind the prefix is denied, and others are not")]
    [InlineData(false, "carol", false, "all behind the prefix is denied")]
    [InlineData(false, "root", true, "super users may do everything")]
    public async Task The_authorizer_finds_Write_permission_on_any_topic(bool allowsWithoutRule, string user, bool isAllowed, string why)
    {
        Authorizer authorizer = await With(
            allowsWithoutRule,
            Of("orders-", AclOperation.Write, pattern: 4), Of("orders-", AclOperation.Write, permission: 2),
            Of("orders-", AclOperation.Write, pattern: 4, principal: "User:carol"), Of("orders", AclOperation.Write, pattern: 4, principal: "User:carol", permission: 2));

        Assert.True(authorizer.AllowsOnAny(new Principal("User", user), IPAddress.Loopback, AclOperation.Write, AclResourceType.Topic) == isAllowed, why);
    }

    [Fact]
    public async Task Long_names_are_not_kept()
    {
        Authorizer authorizer = await With(true);
        WeakReference Ask(int length)
        {
            string name = new('x', length);
            Assert.True(authorizer.Allows(new Principal("User", "bob"), IPAddress.Loopback, AclOperation.Write, AclResourceType.TransactionalId, name));
            return new WeakReference(name);
        }

        WeakReference kept = Ask(Authorizer.LongestName), forgotten = Ask(Authorizer.LongestName + 1);
        GC.Collect();
        Assert.Equal((true, false), (kept.IsAlive, forgotten.IsAlive));
        GC.KeepAlive(authorizer);
    }

    [Fact]
    public async Task A_long_name_costs_little_more_than_a_short_one()
    {
        Authorizer authorizer = await With(false, Of("orders-", AclOperation.Write, pattern: 4));
        string name = new('x', short.MaxValue);
        long before = GC.GetAllocatedBytesForCurrentThread();

        Assert.False(authorizer.Allows(new Principal("User", "alice"), IPAddress.Loopback, AclOperation.Write, AclResourceType.Topic, name));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, name.Length);
    }

    [Theory]
    [InlineData("authorizer.class.name=com.example.Mine", "authorizer.class.name")]
    [InlineData("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\nsuper.users=admin", "User:admin")]
    public void An_authorizer_that_is_not_there_and_users_without_type_end_the_start(string settings, string expected)
    {
        ConfigException error = Assert.Throws<ConfigException>(() => TestConfig.LoadFile(settings));
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    private static async Task<Authorizer> With(bool allowsWithoutRule, params Rule[] rules)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        await broker.UpgradeAsync();
        Assert.All((await broker.Parts.Controller.HandleAsync(new CreateAclsRequest { Creations = [.. rules] })).Results, result => Assert.Equal(ErrorCode.None, result.ErrorCode));
        MetadataImage image = broker.Parts.Image;
        return new Authorizer(() => image, new AuthorizerConfig { SuperUsers = new HashSet<string> { "User:root" }, AllowsWithoutAcl = allowsWithoutRule });
    }

    private static Rule Of(string topic, AclOperation operation, sbyte pattern = 3, string principal = Alice, string host = "*", sbyte permission = 3) => new()
    {
        ResourceType = (sbyte)AclResourceType.Topic,
        ResourceName = topic,
        ResourcePatternType = pattern,
        Principal = principal,
        Host = host,
        Operation = (sbyte)operation,
        PermissionType = permission,
    };
}
