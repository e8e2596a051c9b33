using Compat.Client.Cluster;
using Compat.Wire.Messages;
using Confluent.Kafka;
using static Compat.Web.Tests.Console.Groups.ConsumerScene;

namespace Compat.Web.Tests.Console.Groups;

public sealed class ReadableLagTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Lag_leaves_out_markers_and_aborted_and_deleted_records(int brokers)
    {
        await using ConsumerScene scene = await StartAsync(brokers);
        await new TestMember(scene.Fixture, "billing", "one").CommitAsync("orders", 0, 15);
        await BlockAsync(() =>
        {
            var config = new ProducerConfig { BootstrapServers = scene.Address, TransactionalId = "shop" };
            using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).Build();
            producer.InitTransactions(Eventually.Patience);
            foreach (Action end in (Action[])[producer.AbortTransaction, producer.CommitTransaction])
            {
                producer.BeginTransaction();
                producer.Produce("orders", new() { Value = "x" });
                producer.Flush(Eventually.Patience);
                end();
            }
        });

        await ExpectAsync(6);
        var preview = await scene.Http.JsonAsync("POST", $"{Page}/offsets?dryRun=true", new { to = "latest" });
        Assert.Contains("It skips 6 records.", preview.Show("plan"));
        await scene.Http.JsonAsync("POST", "topics/orders/empty", new { });
        await ExpectAsync(0);

        async Task ExpectAsync(int lag)
        {
            for (int broker = 0; broker < brokers; broker++)
            {
                ConsoleHttp http = scene.Fixture.HttpOf(broker: broker);
                await http.UntilAsync(Page, group => group.ShowAll("partitions", "end", "lag")[0] == $"24 {lag}", isNew: true);
                await http.UntilAsync("groups", list => list.ShowAll("groups", "lag", "lagAccuracy").Contains($"{lag} exact"));
            }
        }
    }

    [Fact]
    public async Task Lag_is_a_lower_bound_if_a_partition_has_records_but_no_commit()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync();
        await fixture.CreateTopicAsync("orders", 2);
        await fixture.ProduceAsync("orders", 0, "a", "b");
        await new TestMember(fixture, "billing", "one").CommitAsync("orders", 0, 1);
        Assert.Equal("1 exact", (await fixture.Http.JsonAsync(Page)).Show("lag", "lagAccuracy"));

        await fixture.ProduceAsync("orders", 1, "c");

        Assert.Equal("1 at-least", (await fixture.Http.JsonAsync(Page)).Show("lag", "lagAccuracy"));
    }

    [Theory]
    [InlineData("admin", "read", 2, true)]
    [InlineData("admin", "off", 2, false)]
    [InlineData("alice", "read", -1, false)]
    public async Task Diagnose_follows_the_ACLs_and_console_access(string user, string access, long lag, bool seesProblem)
    {
        string[] settings = [.. ConsoleFixture.Secure, GroupAnswers.NoDelay, $"console.access={access}"];
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync(settings);
        await fixture.CreateTopicAsync("orders");
        await fixture.ProduceAsync("orders", 0, "a", "b");
        await new TestMember(fixture, "billing", "one").HoldAsync("missing");
        var request = new DiagnoseRequest { WantsOverview = true, Offsets = [new() { Topic = "orders" }, new() { Topic = "none" }] };

        DiagnoseResponse response = await fixture.ClientOf(user).SendAsync(Destination.Any, request, TestContext.Current.CancellationToken);

        Assert.Equal([lag, -1], response.Lags);
        Assert.Null(response.Failure);
        Assert.Equal(seesProblem, response.Overview.Span.IndexOf("billing"u8) >= 0);
    }
}
