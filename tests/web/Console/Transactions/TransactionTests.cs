using System.Net;
using System.Text.Json;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Web.Tests.Console.Groups;
using Compat.Wire;

namespace Compat.Web.Tests.Console.Transactions;

public class TransactionTests
{
    [Fact]
    public async Task Any_broker_lists_and_aborts_a_transaction_in_all_its_partitions()
    {
        await using ConsoleFixture console = await ConsoleFixture.StartAsync(3, "transaction.state.log.num.partitions=3");
        await console.CreateTopicAsync("orders", 3);
        await console.ProduceAsync("orders", 1, "before");
        for (int broker = 0; broker < 3; broker++)
        {
            await using Producer producer = await BeginAsync(console.ClientOf(clientId: $"checkout-{broker}"), "a/b c", "orders", 0, 1, 2);
            await console.WaitForTransactionCoordinatorsAsync();
            ConsoleHttp http = console.HttpOf(broker: broker);
            JsonElement open = Assert.Single((await http.JsonAsync("transactions")).GetProperty("transactions").EnumerateArray());
            Assert.Equal("hides 3 records of orders 0, orders 1, orders 2 from committed readers", open.GetProperty("effect").GetString());
            Assert.Equal($"{1 + (2 * broker)}", open.GetProperty("partitions")[1].GetProperty("firstOffset").GetString());
            Assert.Equal($"checkout-{broker}", open.GetProperty("clientName").GetString());

            await http.JsonAsync("POST", "transactions/a%2Fb%20c/abort?dryRun=true");
            Assert.Equal(HttpStatusCode.Conflict, (await http.AskAsync("POST", "transactions/a%2Fb%20c/abort", new { started = 1 })).Status);
            Assert.Equal(1, (await http.JsonAsync("transactions")).GetProperty("total").GetInt32());

            await http.JsonAsync("POST", "transactions/a%2Fb%20c/abort", new { started = open.GetProperty("started").GetInt64() });
            Assert.Equal(0, (await http.JsonAsync("transactions")).GetProperty("total").GetInt32());
            for (int partition = 0; partition < 3; partition++)
            {
                long stable = await console.Client.ListOffsetAsync(new("orders", partition), OffsetRequests.Latest, readCommitted: true, TestContext.Current.CancellationToken);
                Assert.Equal((2 * (broker + 1)) + (partition == 1 ? 1 : 0), stable);
            }

            Assert.Equal(ErrorCode.ProducerFenced, (await Assert.ThrowsAsync<KafkaException>(() => producer.CommitAsync(TestContext.Current.CancellationToken))).Error);
        }
    }

    [Fact]
    public async Task The_hidden_records_are_those_that_a_consumer_gets_after_the_commit()
    {
        await using ConsoleFixture console = await ConsoleFixture.StartAsync();
        await console.CreateTopicAsync("orders");
        await using Producer open = await BeginAsync(console.ClientOf(), "shop", "orders", 0, 0, 0);
        await console.ProduceAsync("orders", 0, "a", "b");
        for (int number = 0; number < 4; number++)
        {
            await using Producer other = await BeginAsync(console.ClientOf(), $"other-{number}", "orders", 0);
            await other.CommitAsync(TestContext.Current.CancellationToken);
        }

        await console.WaitForTransactionCoordinatorsAsync();
        JsonElement list = await console.Http.UntilAsync("transactions", json => json.Show("total") == "1");

        Assert.Equal(["hides 9 records of orders 0 from committed readers"], list.ShowAll("transactions", "effect"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_page_of_a_group_names_the_transaction_that_blocks_it(bool readsCommitted)
    {
        await using ConsumerScene scene = await ConsumerScene.StartAsync();
        await using Producer open = await BeginAsync(scene.Fixture.Client, "shop", "orders", 0, 0);
        await scene.Fixture.WaitForTransactionCoordinatorsAsync();
        var member = new TestMember(scene.Fixture, "billing", "worker");
        await member.HoldAsync("orders", 0);
        await member.CommitAsync("orders", 0, 20);
        scene.Clock.Advance(TimeSpan.FromSeconds(6));
        await member.FetchAsync("orders", 20, readsCommitted);

        JsonElement page = await scene.ReadPageAsync();

        Assert.Equal([readsCommitted ? "2 behind-transaction" : "2 reading"], page.ShowAll("partitions", "lag", "status"));
        Assert.Matches(readsCommitted ? "it waits for transaction .*shop.* hides 2 records of orders 0" : "^-$", page.Show("problem"));

        await open.CommitAsync(TestContext.Current.CancellationToken);
        await scene.Http.UntilAsync(ConsumerScene.Page, group => group.ShowAll("partitions", "status") is not ["behind-transaction"]);
    }

    [Fact]
    public async Task A_producer_without_an_open_transaction_is_not_fenced()
    {
        await using ConsoleFixture console = await ConsoleFixture.StartAsync();
        Assert.Equal(HttpStatusCode.NotFound, (await console.Http.AskAsync("POST", "transactions/shop/abort")).Status);
        Assert.Equal(0, console.Brokers[0].Parts.Image.Topics.Count);

        await console.CreateTopicAsync("orders");
        await using Producer producer = await BeginAsync(console.Client, "shop", "orders", 0);
        await producer.CommitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.Conflict, (await console.Http.AskAsync("POST", "transactions/shop/abort")).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await console.Http.AskAsync("POST", "transactions/other/abort")).Status);
        await producer.SendAsync(new ProducerRecord("orders", null, null), cancellation: TestContext.Current.CancellationToken);
        await producer.CommitAsync(TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task Each_right_shows_its_own_part()
    {
        await using ConsoleFixture console = await ConsoleFixture.StartAsync(ConsoleFixture.Secure);
        await console.CreateTopicAsync("secret");
        await using Producer producer = await BeginAsync(console.ClientOf(clientId: "checkout"), "shop", "secret", 0);
        await console.WaitForTransactionCoordinatorsAsync();
        ConsoleHttp alice = console.HttpOf("alice");
        Assert.Equal(0, (await alice.JsonAsync("transactions")).GetProperty("total").GetInt32());

        await console.AllowAsync("alice", AclOperation.Describe, AclResourceType.TransactionalId, "shop");
        JsonElement open = (await alice.JsonAsync("transactions")).GetProperty("transactions")[0];
        Assert.DoesNotMatch("secret|checkout", open.ToString());
        Assert.False(open.GetProperty("mayAbort").GetBoolean());
        Assert.Equal(HttpStatusCode.Forbidden, (await alice.AskAsync("POST", "transactions/shop/abort?dryRun=true")).Status);

        await console.AllowAsync("alice", AclOperation.Describe, AclResourceType.Topic, "secret");
        JsonElement partition = (await alice.JsonAsync("transactions")).GetProperty("transactions")[0].GetProperty("partitions")[0];
        Assert.Equal(JsonValueKind.Null, partition.GetProperty("firstOffset").ValueKind);

        await console.AllowAsync("alice", AclOperation.Write, AclResourceType.TransactionalId, "shop");
        await alice.JsonAsync("POST", "transactions/shop/abort");
        Assert.Equal(0, (await console.Http.JsonAsync("transactions")).GetProperty("total").GetInt32());
    }

    [Theory]
    [InlineData("transactions", AclResourceType.TransactionalId)]
    [InlineData("clients", AclResourceType.Topic)]
    [InlineData("requests", AclResourceType.Group)]
    public async Task A_list_says_whether_the_rights_can_hide_a_part_of_it(string list, AclResourceType type)
    {
        await using ConsoleFixture console = await ConsoleFixture.StartAsync(ConsoleFixture.Secure);
        ConsoleHttp alice = console.HttpOf("alice");
        await console.AllowAsync("alice", AclOperation.Describe, AclResourceType.Topic, "*");
        await console.AllowAsync("alice", AclOperation.Describe, AclResourceType.Group, "*");
        await console.AllowAsync("alice", AclOperation.Describe, AclResourceType.TransactionalId, "shop");
        Assert.Equal("True", (await alice.JsonAsync(list)).Show("restricted"));

        await console.AllowAsync("alice", AclOperation.Describe, AclResourceType.Cluster);
        await console.AllowAsync("alice", AclOperation.Write, AclResourceType.TransactionalId, "*");
        Assert.Equal("False", (await alice.JsonAsync(list)).Show("restricted"));

        await console.AllowAsync("alice", AclOperation.Describe, type, "secret", isAllowed: false);
        Assert.Equal("True", (await alice.JsonAsync(list)).Show("restricted"));
        Assert.Equal("False", (await console.Http.JsonAsync(list)).Show("restricted"));
    }

    [Fact]
    public async Task The_problem_says_when_the_producer_has_disconnected()
    {
        await using ConsumerScene scene = await ConsumerScene.StartAsync();
        KafkaClient client = scene.Fixture.ClientOf(clientId: "checkout");
        await using Producer open = await BeginAsync(client, "shop", "orders", 0);
        await scene.Fixture.WaitForTransactionCoordinatorsAsync();
        scene.Clock.Advance(TimeSpan.FromSeconds(6));
        JsonElement overview = await scene.Http.UntilAsync("overview", json => RemedyIn(json) is not null);
        Assert.Matches("^Commit it in its producer.*same transactional.id aborts it at once", RemedyIn(overview));

        await client.DisposeAsync();

        await scene.Http.UntilAsync("transactions", json => json.ShowAll("transactions", "disconnected") is ["True"]);
        Assert.Matches("^Its producer has disconnected.*same transactional.id", RemedyIn(await scene.Http.JsonAsync("overview")));

        static string? RemedyIn(JsonElement overview) => overview.GetProperty("problems").EnumerateArray()
            .Where(problem => problem.Show("code") == "open-transaction")
            .Select(problem => problem.Show("remedy"))
            .FirstOrDefault();
    }

    private static async Task<Producer> BeginAsync(KafkaClient client, string id, string topic, params int[] partitions)
    {
        var producer = new Producer(client, new ProducerOptions { TransactionalId = id, TransactionTimeout = TimeSpan.FromMinutes(10) });
        foreach (int partition in partitions)
        {
            await producer.SendAsync(new ProducerRecord(topic, null, null) { Partition = partition });
        }

        await producer.FlushAsync();
        return producer;
    }
}
