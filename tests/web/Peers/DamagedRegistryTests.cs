using System.Text.Json;
using Compat.Brokers.Hosting;
using Compat.Log;
using Compat.Platform.Files;
using Compat.Web.Tests.Console;

namespace Compat.Web.Tests.Peers;

/// <summary>A bit flips in the latest schema, on the replica that loads it next.</summary>
public sealed class DamagedRegistryTests
{
    [Fact]
    public async Task A_damaged_leader_answers_nothing_until_a_whole_replica_leads()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync(3);
        await cluster.PlaceAsync("_schemas", [1, 2, 3]);
        await cluster.RegisterAsync(1, "Order");
        await cluster.RegisterAsync(1, "Payment");
        BrokerParts damaged = cluster.Brokers[1].Parts;
        Flip(damaged);

        // Without the reports, the replica keeps leading, as it does while its healer is busy.
        Action<PartitionLog, long?>? report = damaged.Storage.Context.OnDamageSuspected;
        damaged.Storage.Context.OnDamageSuspected = null;
        await cluster.Brokers[0].DisposeAsync();
        await Eventually.True(() => damaged.Registry.FindPartition() is not null);

        Assert.Equal(500, (await cluster.AskRegistryAsync(2, "/schemas/ids/2")).Status);
        Assert.Equal(500, (await cluster.AskRegistryAsync(3, "/subjects/Refund/versions", PeerCalls.SchemaOf("Refund"))).Status);
        Assert.Equal(2, LogOf(damaged).LogEndOffset);

        damaged.Storage.Context.OnDamageSuspected = report;
        await Eventually.True(async () => (await cluster.AskRegistryAsync(2, "/schemas/ids/2")).Status == 200);
        Assert.Equal(3, await cluster.RegisterAsync(2, "Refund"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_single_broker_serves_the_rest_and_gives_out_no_hidden_id(bool isCrash)
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync();
        await cluster.RegisterAsync(1, "Order");
        int hidden = await cluster.RegisterAsync(1, "Payment");
        BrokerOptions options = cluster.Brokers[0].Parts.Options with { ReservedPorts = null };
        Flip(cluster.Brokers[0].Parts);

        // The second start no longer finds what the first one has truncated.
        for (int start = 0; start < 2; start++)
        {
            await cluster.Brokers[0].DisposeAsync();
            if (isCrash)
            {
                options.Storage.DeleteFile("/data/.kafka_cleanshutdown");
                options.Storage.DeleteFile("/data/recovery-point-offset-checkpoint");
            }

            cluster.Brokers[0] = new Broker(options);
            await cluster.Brokers[0].StartAsync();
        }

        (_, JsonElement first) = await cluster.AskRegistryAsync(1, "/schemas/ids/1");
        Assert.Equal(PeerCalls.SchemaOf("Order"), first.GetProperty("schema").GetString());
        Assert.True(await cluster.RegisterAsync(1, "Refund") > hidden);
    }

    private static PartitionLog LogOf(BrokerParts broker) => broker.Logs.Logs.Single(log => log.TopicPartition.Topic == "_schemas");

    private static void Flip(BrokerParts broker)
    {
        PartitionLog log = LogOf(broker);
        using IStorageFile file = broker.Options.Storage.Open($"{log.DirectoryPath}/{0:D20}.log", StorageOpenMode.Existing);
        file.Write([0x55], log.Size - 1);
    }
}
