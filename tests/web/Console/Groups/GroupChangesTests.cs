using System.Net;
using System.Text.Json;
using Compat.Client.Admin;
using Compat.Client.Producing;
using Compat.Wire;

namespace Compat.Web.Tests.Console.Groups;

public sealed class GroupChangesTests
{
    private const string Offsets = "groups/billing/offsets";

    [Fact]
    public async Task Each_target_is_planned_for_all_topics_and_stays_within_the_log()
    {
        await using ConsoleFixture fixture = await StartAsync(1);
        foreach ((string body, string expected, string option) in (ValueTuple<string, string, string>[])[
            ("""{"to":"earliest"}""", "0 0", "--all-topics --to-earliest"),
            ("""{"to":"latest"}""", "10 2", "--to-latest"),
            ("""{"time":"1970-01-01T01:00:04+01:00"}""", "4 2", "--to-datetime 1970-01-01T00:00:04.000Z"),
            ("""{"time":1000}""", "1 1", "--to-datetime"),
            ("""{"count":-3}""", "2 0", "--shift-by -3"),
            ("""{"count":"9223372036854775807"}""", "10 2", "--shift-by"),
            ("""{"count":"-9223372036854775808"}""", "0 0", "--shift-by"),
            ("""{"offset":7}""", "7 2", "--to-offset 7"),
            ("""{"offset":7,"topics":["orders"]}""", "7 0", "--topic orders --to-offset"),
            ("""{"count":1,"topics":["orders"]}""", "6 -", "--shift-by"),
            ("""{"to":"latest","topics":["orders"],"partitions":[0]}""", "10", "--topic orders:0")])
        {
            JsonElement plan = await fixture.Http.JsonAsync("POST", $"{Offsets}?dryRun=true", body);
            Assert.Equal((body, expected), (body, string.Join(' ', plan.ShowAll("partitions", "new"))));
            Assert.Contains(option, plan.Show("command"));
        }

        Assert.Equal([1, 5], (await fixture.Client.CommittedOffsetsAsync("billing")).Values.Order());
    }

    [Fact]
    public async Task Every_broker_moves_offsets_and_deletes_groups()
    {
        await using ConsoleFixture fixture = await StartAsync(3);
        for (int broker = 0; broker < 3; broker++)
        {
            JsonElement done = await fixture.HttpOf(broker: broker).JsonAsync("POST", Offsets, new { count = -1 });
            Assert.Equal($"orders {5 - broker} {4 - broker}", done.ShowAll("partitions", "topic", "old", "new")[0]);
            Assert.Equal(4 - broker, (await fixture.Client.CommittedOffsetsAsync("billing"))[new("orders", 0)]);
        }

        Assert.Contains("2 partitions of", (await fixture.Http.JsonAsync("DELETE", "groups/billing?dryRun=true")).Show("plan"));
        Assert.Equal("1", (await fixture.Http.JsonAsync("groups")).Show("total"));
        await fixture.Http.JsonAsync("DELETE", "groups/billing");
        Assert.Equal("0", (await fixture.Http.JsonAsync("groups")).Show("total"));
    }

    [Fact]
    public async Task A_group_with_members_is_refused_with_their_names()
    {
        await using ConsoleFixture fixture = await StartAsync(1);
        await new TestMember(fixture, "billing", "worker").HoldAsync("orders", 0);
        foreach ((string method, string path) in (ValueTuple<string, string>[])[("POST", Offsets), ("POST", $"{Offsets}?dryRun=true"), ("DELETE", "groups/billing")])
        {
            (HttpStatusCode status, JsonElement error) = await fixture.Http.AskAsync(method, path, new { to = "latest" });
            Assert.Equal((HttpStatusCode.Conflict, "NON_EMPTY_GROUP"), (status, error.Show("error")));
            Assert.Contains("1 member: worker at", error.Show("message"));
        }
    }

    [Fact]
    public async Task A_malformed_move_changes_nothing()
    {
        await using ConsoleFixture fixture = await StartAsync(1);
        foreach (string body in (string[])[
            "", "[]", """{"to":"start"}""", """{"to":"time"}""", """{"to":"latest","count":1}""", """{"count":1,"offset":1}""", """{"count":1.5}""", """{"offset":-1}""",
            """{"time":"yesterday"}""", """{"time":-5}""", """{"time":{}}""", """{"time":9223372036854775807}""", """{"to":"latest","topic":"orders"}""",
            """{"to":"latest","topics":[1]}""", """{"to":"latest","topics":"orders"}""", """{"to":"latest","partitions":[0]}""", """{"to":"latest","topics":["orders"],"partitions":[null]}"""])
        {
            Assert.Equal((body, HttpStatusCode.BadRequest), (body, (await fixture.Http.AskAsync("POST", Offsets, body)).Status));
        }

        Assert.Equal(HttpStatusCode.NotFound, (await fixture.Http.AskAsync("POST", Offsets, """{"to":"latest","topics":["orders","zero"]}""")).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await fixture.Http.AskAsync("POST", Offsets, """{"to":"latest","topics":["orders"],"partitions":[0,2]}""")).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await fixture.Http.AskAsync("POST", "groups/none/offsets", """{"to":"latest"}""")).Status);
        Assert.Equal([1, 5], (await fixture.Client.CommittedOffsetsAsync("billing")).Values.Order());
    }

    private static async Task<ConsoleFixture> StartAsync(int brokers)
    {
        ConsoleFixture fixture = await ConsoleFixture.StartAsync(brokers, GroupAnswers.NoDelay, "log.retention.ms=-1");
        await fixture.CreateTopicAsync("orders", 2);
        await fixture.CreateTopicAsync("payments");
        await using var producer = new Producer(fixture.Client, new ProducerOptions());
        for (int number = 0; number < 12; number++)
        {
            await producer.SendAsync(new ProducerRecord(number < 10 ? "orders" : "payments", null, new byte[1]) { Partition = 0, Timestamp = number % 10 * 1000 });
        }

        await producer.FlushAsync();
        await fixture.Client.CommitOffsetsAsync("billing", new Dictionary<TopicPartition, long> { [new("orders", 0)] = 5, [new("payments", 0)] = 1 });
        await fixture.WaitForGroupCoordinatorsAsync();
        return fixture;
    }
}
