using System.Net;
using System.Text.Json;
using Compat.Platform.Files;

namespace Compat.Web.Tests.Console.Broker;

public class BrokerRoutesTests
{
    [Fact]
    public async Task Settings_have_their_source_and_never_a_secret()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync(
            [.. ConsoleFixture.Secure, "num.partitions=4", "delegation.token.secret.key=token-secret", "my.plugin.key=plugin-secret"]);

        JsonElement all = await fixture.Http.JsonAsync("brokers/1/settings");

        Dictionary<string, string> settings = all.GetProperty("settings").EnumerateArray().ToDictionary(
            setting => setting.GetProperty("name").ToString(), setting => string.Join('|', new[] { "value", "secret", "source", "origin" }.Select(setting.GetProperty)));
        Assert.Equal("4|False|start|--override", settings["num.partitions"]);
        Assert.Equal("true|False|default|", settings["delete.topic.enable"]);
        Assert.Equal("|True|start|--override", settings["my.plugin.key"]);
        Assert.All(["admin-pw", "token-secret", "plugin-secret"], secret => Assert.DoesNotContain(secret, all.GetRawText(), StringComparison.Ordinal));
        Assert.Equal(HttpStatusCode.NotFound, (await fixture.Http.AskAsync("GET", "brokers/7/settings")).Status);
    }

    [Fact]
    public async Task A_broker_shows_its_listener_its_replicas_and_a_disk_that_is_nearly_full()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync();
        await fixture.CreateTopicAsync("orders", 3);
        Assert.DoesNotContain("log directory", (await fixture.Http.JsonAsync("overview")).GetRawText(), StringComparison.Ordinal);
        ((MemoryStorage)fixture.Brokers[0].Options.Storage).Room = new StorageVolume(10L << 30, 100 << 20);

        JsonElement broker = (await fixture.Http.JsonAsync("brokers")).GetProperty("brokers")[0];

        Assert.Equal($"localhost:{fixture.Brokers[0].Listeners[0].Port}", broker.GetProperty("listeners")[0].GetProperty("address").GetString());
        Assert.Equal((3, "nearly full"), (broker.GetProperty("leaders").GetInt32(), broker.GetProperty("disks")[0].GetProperty("state").GetString()));
        await Eventually.True(async () => (await fixture.Http.JsonAsync("overview")).GetRawText().Contains("of broker 1 has only 100 MiB free", StringComparison.Ordinal));
    }
}
