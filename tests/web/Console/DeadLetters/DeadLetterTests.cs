using System.Net;
using System.Text;
using System.Text.Json;
using Compat.Client.Admin;
using Compat.Client.Producing;
using Compat.Operations.Redrive;
using Compat.Web.Tests.Console.Groups;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Web.Tests.Console.DeadLetters;

public class DeadLetterTests
{
    private long _lastOffset;

    [Fact]
    public async Task Any_broker_counts_by_cause_and_sends_one_cause_back()
    {
        await using ConsoleFixture console = await ConsoleFixture.StartAsync(3, "transaction.state.log.num.partitions=3");
        await console.CreateTopicAsync("outbox", 3);
        await CreateQueueAsync(console);
        await WriteAsync(console, 3, "outbox", "rejected");
        await WriteAsync(console, 2, "outbox", "too often");
        await WriteAsync(console, 1, "gone", "rejected");
        await console.ProduceAsync("dlq", 0, "no dead letter");
        for (int broker = 0; broker < 3; broker++)
        {
            Assert.Equal(["gone rejected 1", "outbox rejected 3", "outbox too often 2"], await CausesAsync(console.HttpOf(broker: broker)));
        }

        JsonElement preview = await console.HttpOf(broker: 1).JsonAsync("POST", "dead-letters/dlq/redrive?dryRun=true", new { reason = "rejected" });
        Assert.Equal(
            "Send 3 records from dlq back to outbox 0, outbox 1, outbox 2. Every group that reads there gets them again. 1 stays: there is no topic gone.",
            preview.GetProperty("plan").GetString());
        Assert.EndsWith(" --reason rejected", preview.GetProperty("command").GetString(), StringComparison.Ordinal);
        JsonElement dashed = await console.Http.JsonAsync("POST", "dead-letters/dlq/redrive?dryRun=true", new { reason = "--help" });
        Assert.EndsWith(" --reason=--help", dashed.GetProperty("command").GetString(), StringComparison.Ordinal);
        Assert.False(console.Brokers[1].Parts.Image.Topics.TryGet(RedriveProgress.TopicName, out _));

        JsonElement done = await console.HttpOf(broker: 1).JsonAsync("POST", "dead-letters/dlq/redrive?reason=rejected");
        Assert.Equal(preview.GetProperty("plan").GetString(), done.GetProperty("plan").GetString());
        await Eventually.True(async () => await CausesAsync(console.HttpOf(broker: 2)) is ["gone rejected 1", "outbox too often 2"]);

        // The command's run shares the bookkeeping.
        Assert.Equal(2, (await RedriveRun.RunAsync(console.Client, new RedriveOptions { Topic = "dlq" }, TestContext.Current.CancellationToken)).Count);
        await Eventually.True(async () => await CausesAsync(console.Http) is ["gone rejected 1"]);
    }

    [Fact]
    public async Task A_large_count_continues_in_the_next_request_and_starts_again_for_a_new_topic()
    {
        await using ConsoleFixture console = await ConsoleFixture.StartAsync();
        await CreateQueueAsync(console);
        await WriteAsync(console, 60_000, "outbox", "rejected");
        Assert.False((await console.Http.AskAsync("GET", "dead-letters/dlq")).Json.TryGetProperty("complete", out JsonElement complete) && complete.GetBoolean());
        await Eventually.True(async () => await CausesAsync(console.Http) is ["outbox rejected 60000"]);

        await console.Client.DeleteTopicsAsync(["dlq"], TestContext.Current.CancellationToken);
        await CreateQueueAsync(console);
        await WriteAsync(console, 1, "outbox", "new");
        await Eventually.True(async () => await CausesAsync(console.Http) is ["outbox new 1"]);
    }

    [Fact]
    public async Task A_caller_needs_the_rights_of_the_command()
    {
        await using ConsoleFixture console = await ConsoleFixture.StartAsync(ConsoleFixture.Secure);
        await console.CreateTopicAsync("outbox", 3);
        await console.CreateTopicAsync("secret", 3);
        await CreateQueueAsync(console);
        await WriteAsync(console, 1, "outbox", "rejected");
        await WriteAsync(console, 1, "secret", "rejected");
        ConsoleHttp alice = console.HttpOf("alice");

        // Another caller's count is in the cache.
        Assert.Equal(2, (await CausesAsync(console.Http)).Length);
        Assert.Empty(await CausesAsync(alice));
        Assert.Equal(HttpStatusCode.Forbidden, (await alice.AskAsync("GET", "dead-letters/dlq")).Status);
        Assert.DoesNotContain("dlq", (await alice.JsonAsync("overview")).ToString(), StringComparison.Ordinal);

        await console.AllowAsync("alice", AclOperation.Read, AclResourceType.Topic, "dlq");
        Assert.Equal(2, (await CausesAsync(alice)).Length);
        Assert.Equal(HttpStatusCode.Forbidden, (await alice.AskAsync("POST", "dead-letters/dlq/redrive?dryRun=true")).Status);

        await console.AllowAsync("alice", AclOperation.Write, AclResourceType.TransactionalId, "compat-redrive-dlq");
        await console.AllowAsync("alice", AclOperation.Create, AclResourceType.Topic, RedriveProgress.TopicName);
        await console.AllowAsync("alice", AclOperation.Read, AclResourceType.Topic, RedriveProgress.TopicName);
        await console.AllowAsync("alice", AclOperation.Write, AclResourceType.Topic, RedriveProgress.TopicName);
        await console.AllowAsync("alice", AclOperation.Write, AclResourceType.Topic, "outbox");
        JsonElement done = await alice.JsonAsync("POST", "dead-letters/dlq/redrive");
        Assert.Equal(1, done.GetProperty("count").GetInt32());
        Assert.Equal("you may not write to topic secret", done.GetProperty("left")[0].GetProperty("reason").GetString());
    }

    [Fact]
    public async Task Malformed_options_send_nothing()
    {
        await using ConsoleFixture console = await ConsoleFixture.StartAsync();
        await console.CreateTopicAsync("outbox", 3);
        await CreateQueueAsync(console);
        await WriteAsync(console, 1, "outbox", "rejected");
        foreach (string body in (string[])["""{"limt":1}""", """{"limit":-1}""", """{"offsets":"1-x"}""", """{"since":"soon"}""", """{"group":[]}""", """{"partition":1e99}""", "[]"])
        {
            Assert.Equal(HttpStatusCode.BadRequest, (await console.Http.AskAsync("POST", "dead-letters/dlq/redrive", body)).Status);
        }

        Assert.Equal(HttpStatusCode.NotFound, (await console.Http.AskAsync("POST", "dead-letters/other/redrive")).Status);
        Assert.Equal(["outbox rejected 1"], await CausesAsync(console.Http));
    }

    [Fact]
    public async Task A_cause_has_the_lowest_and_the_highest_delivery_count()
    {
        await using ConsoleFixture console = await ConsoleFixture.StartAsync();
        await CreateQueueAsync(console);
        foreach (int deliveries in (int[])[3, 2, 4, 3])
        {
            await WriteAsync(console, 1, "outbox", "too often", deliveries);
        }

        JsonElement topic = await console.Http.UntilAsync("dead-letters/dlq", json => json.Show("waiting") == "4");

        Assert.Equal(["2 4"], topic.ShowAll("causes", "minDeliveries", "deliveries"));
    }

    [Fact]
    public async Task The_probe_finds_a_framework_on_any_broker_for_those_who_may_read_the_topic()
    {
        const string Probe = "dead-letters?probe=true";
        await using ConsoleFixture console = await ConsoleFixture.StartAsync(3, ConsoleFixture.Secure);
        await console.CreateTopicAsync("failed");
        await console.CreateTopicAsync("orders");
        await console.ProduceAsync("orders", 0, "no dead letter");
        Assert.Equal("False", (await console.Http.JsonAsync(Probe)).Show("found"));

        await console.Http.JsonAsync("POST", "topics/failed/records", """{"value":"a","headers":[["__connect.errors.topic","orders"]]}""");

        for (int broker = 0; broker < 3; broker++)
        {
            await console.HttpOf(broker: broker).UntilAsync(Probe, json => json.Show("found") == "True");
        }

        Assert.Equal("False", (await console.HttpOf("alice").JsonAsync(Probe)).Show("found"));
        await console.Http.JsonAsync("POST", "topics/failed/empty");
        await console.Http.UntilAsync(Probe, json => json.Show("found") == "False");
    }

    private static async Task CreateQueueAsync(ConsoleFixture console)
    {
        await console.Client.CreateTopicAsync("dlq", 3, settings: new Dictionary<string, string> { ["errors.deadletterqueue.group.enable"] = "true" });
        await Eventually.True(() => console.Brokers.All(broker => broker.Parts.Image.Topics.TryGet("dlq", out _)));
    }

    private static async Task<string[]> CausesAsync(ConsoleHttp http) =>
    [
        .. (await http.JsonAsync("dead-letters")).GetProperty("topics").EnumerateArray().SelectMany(topic => topic.GetProperty("causes").EnumerateArray())
            .Select(cause => $"{cause.GetProperty("source")} {cause.GetProperty("reason")} {cause.GetProperty("count")}").Order(StringComparer.Ordinal),
    ];

    private static RecordHeader Header(string name, string value) => new(name, Encoding.UTF8.GetBytes(value));

    private async Task WriteAsync(ConsoleFixture console, int count, string source, string reason, int deliveries = 1)
    {
        await using var producer = new Producer(console.Client, new ProducerOptions());
        for (int index = 0; index < count; index++)
        {
            await producer.SendAsync(new ProducerRecord("dlq", null, new byte[100])
            {
                Partition = index % 3,
                Headers =
                [
                    Header("own", "header"), Header("__dlq.errors.topic", source), Header("__dlq.errors.partition", $"{index % 3}"),
                    Header("__dlq.errors.offset", $"{_lastOffset++}"), Header("__dlq.errors.group", "mail"), Header("__dlq.errors.message", reason),
                    Header("__dlq.errors.delivery.count", $"{deliveries}"),
                ],
            });
        }

        await producer.FlushAsync();
    }
}
