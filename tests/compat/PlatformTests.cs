using System.Collections.Concurrent;
using System.Globalization;
using Compat.Clients.Tests.Broker;
using Compat.Clients.Tests.Drivers;
using Confluent.Kafka;

namespace Compat.Clients.Tests;

/// <summary>A day of a developer's broker, the same on each platform.</summary>
[Trait("Needs", "Release")]
public class PlatformTests
{
    private const int Records = 100_000;
    private const int Partitions = 3;

    public static TheoryData<string> Binaries => [.. BrokerBinary.OfAllPlatforms];

    [Theory]
    [MemberData(nameof(Binaries))]
    public async Task Records_outlive_a_deleted_topic_a_kill_and_an_orderly_end(string binary)
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync(new Dictionary<string, string> { ["num.partitions"] = "3" }, BrokerBinary.Require(binary));
        string[] values = [.. Enumerable.Range(0, Records).Select(index => index.ToString(CultureInfo.InvariantCulture))];
        await Reference.ProduceAsync(broker.Bootstrap, "kept", values, Partitions);
        await Reference.ProduceAsync(broker.Bootstrap, "gone", values[..1000], Partitions);
        await AssertHasAsync(broker, "kept", values);

        // Its files are open, as Windows does not like it, and one of a name that is a device there.
        await AssertHasAsync(broker, "gone", values[..1000]);
        using (IAdminClient admin = Reference.Admin(broker.Bootstrap))
        {
            await admin.DeleteTopicsAsync(["gone"]);
        }

        await Reference.ProduceAsync(broker.Bootstrap, "con.gone", ["new"]);
        await Reference.CreateTopicAsync(broker.Bootstrap, "gone", 1);
        await Reference.ProduceAsync(broker.Bootstrap, "gone", ["again"]);

        broker.Kill();
        await broker.StartAsync();
        await AssertHasAsync(broker, "kept", values);
        await AssertHasAsync(broker, "gone", ["again"]);

        Assert.Equal(0, await broker.StopAsync());
        await broker.StartAsync();
        await AssertHasAsync(broker, "kept", values);
        await AssertHasAsync(broker, "con.gone", ["new"]);
        await AssertIsRefusedAsync(broker, BrokerBinary.Require(binary));
    }

    private static async Task AssertHasAsync(BrokerProcess broker, string topic, string[] values)
    {
        List<ConsumedRecord> records = await Reference.ReadAsync(broker.Bootstrap, topic, values.Length);
        Assert.Equal(values.Order(StringComparer.Ordinal), records.Select(record => record.Text).Order(StringComparer.Ordinal));
    }

    private static async Task AssertIsRefusedAsync(BrokerProcess broker, string? binary)
    {
        ConcurrentQueue<string> lines = [];
        (string file, string[] before) = BrokerBinary.Command(binary);
        using ChildProcess second = ChildProcess.Start(file, [.. before, "--ephemeral", "--override", $"listeners=PLAINTEXT://{broker.Bootstrap}"], lines.Enqueue);
        Assert.True(await second.ExitsWithinAsync(Wait.Limit), "it ends");
        Assert.NotEqual(0, second.ExitCode);
        Assert.Contains("is in use", string.Join('\n', lines) + second.ErrorText, StringComparison.Ordinal);
    }
}
