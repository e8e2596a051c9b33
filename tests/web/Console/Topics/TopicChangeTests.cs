using System.Net;
using System.Text.Json;
using Compat.Client.Admin;
using Compat.Web.Console.Settings;
using Compat.Wire;

namespace Compat.Web.Tests.Console.Topics;

public class TopicChangeTests
{
    [Fact]
    public async Task Each_change_is_planned_without_effect_and_then_done()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync("log.retention.hours=24");
        ConsoleHttp http = fixture.Http;

        await ChangeAsync("POST", "topics", """{"name":"a.b","partitions":2,"settings":{"retention.ms":604800000}}""",
            "Create the topic a.b with 2 partitions. It has retention.ms=604800000 (7 days).", "--create --topic a.b --partitions 2 --config retention.ms=604800000");
        Assert.Equal("604800000|7 days|topic|86400000 (1 day)", await SettingAsync("a.b", "value", "readable", "source", "inherited"));

        await ChangeAsync("POST", "topics/a.b/clone", """{"name":"copy"}""", "The records of a.b are not copied.", "--topic copy --partitions 2");
        Assert.Equal("604800000|topic", await SettingAsync("copy", "value", "source"));

        await ChangeAsync("PATCH", "topics/a.b", """{"partitions":3,"settings":{"retention.ms":null,"cleanup.policy":"delete"}}""",
            "broker's value applies: 86400000 (1 day). Segments beyond the new limit will be deleted.", "--delete-config retention.ms && kafka-topics");
        Assert.Equal("86400000|start|log.retention.hours", await SettingAsync("a.b", "value", "source", "from"));

        await fixture.ProduceAsync("a.b", 0, "a", "b");
        await fixture.ProduceAsync("a.b", 1, "c");
        await fixture.Client.CommitOffsetsAsync("mail", new Dictionary<TopicPartition, long> { [new("a.b", 0)] = 1 });
        await ChangeAsync("POST", "topics/a.b/empty", """{"partition":1}""", "Delete 1 record from partition 1 of a.b.", """{"topic":"a.b","partition":1,"offset":1}""");
        await Eventually.True(async () => (await http.JsonAsync("topics/a.b")).GetProperty("readerCount").GetInt32() == 1);
        await ChangeAsync("POST", "topics/a.b/empty", null, "Delete 2 records from a.b. The topic, its settings and its offsets stay. Some of the records have not been read by \"mail\".", "kafka-delete-records");
        await ChangeAsync("DELETE", "topics/a.b", null, "Delete the topic a.b with 3 partitions and 0 records. The offsets of \"mail\"", @"--delete --topic 'a\.b'");
        Assert.Equal(HttpStatusCode.NotFound, (await http.AskAsync("GET", "topics/a.b")).Status);

        async Task ChangeAsync(string method, string path, string? body, string plan, string command)
        {
            string before = await StateAsync();
            JsonElement planned = await http.JsonAsync(method, $"{path}?dryRun=true", body);
            Assert.Contains(plan, planned.GetProperty("plan").GetString(), StringComparison.Ordinal);
            Assert.Contains(command, planned.GetProperty("command").GetString(), StringComparison.Ordinal);
            Assert.Equal(before, await StateAsync());
            await http.JsonAsync(method, path, body);
            Assert.NotEqual(before, await StateAsync());
        }

        async Task<string> StateAsync() =>
            string.Join(' ', (await http.JsonAsync("topics")).GetProperty("topics").EnumerateArray().Select(topic => $"{topic.GetProperty("partitions")}/{topic.GetProperty("records")}"))
            + (await http.AskAsync("GET", "topics/a.b/settings")).Json;

        async Task<string> SettingAsync(string topic, params string[] members)
        {
            JsonElement setting = (await http.JsonAsync($"topics/{topic}/settings")).GetProperty("settings").EnumerateArray().Single(each => each.GetProperty("name").ValueEquals("retention.ms"));
            return string.Join('|', members.Select(setting.GetProperty));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_deletion_warns_of_a_producer_that_would_create_the_topic_again(bool createsTopics)
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync($"auto.create.topics.enable={createsTopics}");
        await fixture.CreateTopicAsync("orders");
        await fixture.CreateTopicAsync("unused");
        await fixture.ProduceAsync("orders", 0, "a");

        JsonElement written = await fixture.Http.JsonAsync("DELETE", "topics/orders?dryRun=true");
        JsonElement unused = await fixture.Http.JsonAsync("DELETE", "topics/unused?dryRun=true");

        const string Warning = "A running producer creates the topic again, with default settings. Stop test first.";
        Assert.Equal(createsTopics, written.GetProperty("plan").ToString().Contains(Warning, StringComparison.Ordinal));
        Assert.Equal(createsTopics, written.TryGetProperty("warnings", out _));
        Assert.False(unused.TryGetProperty("warnings", out _));
    }

    [Fact]
    public async Task A_dry_run_fails_as_the_change_does()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync("delete.topic.enable=false");
        await fixture.Http.JsonAsync("POST", "topics", """{"name":"t","partitions":2,"settings":{"cleanup.policy":"compact"}}""");
        (string Method, string Path, string? Body, int Status, string Error)[] cases =
        [
            ("POST", "topics", "{}", 400, "INVALID_REQUEST"),
            ("POST", "topics", """{"name":"a b"}""", 400, "INVALID_TOPIC_EXCEPTION"),
            ("POST", "topics", $$"""{"name":"{{new string('a', 40_000)}}"}""", 400, "INVALID_TOPIC_EXCEPTION"),
            ("POST", "topics", """{"name":"t"}""", 409, "TOPIC_ALREADY_EXISTS"),
            ("POST", "topics", """{"name":"u","partitions":0}""", 400, "INVALID_REQUEST"),
            ("POST", "topics", """{"name":"u","partitions":2147483647}""", 403, "POLICY_VIOLATION"),
            ("POST", "topics", """{"name":"u","replicationFactor":2}""", 400, "INVALID_REPLICATION_FACTOR"),
            ("POST", "topics", """{"name":"u","settings":{"colour":"red"}}""", 400, "INVALID_CONFIG"),
            ("POST", "topics", """{"name":"u","settings":{"cleanup.policy":["compact"]}}""", 400, "INVALID_REQUEST"),
            ("POST", "topics/absent/clone", """{"name":"u"}""", 404, "UNKNOWN_TOPIC_OR_PARTITION"),
            ("PATCH", "topics/t", "{}", 400, "INVALID_REQUEST"),
            ("PATCH", "topics/t", """{"partitions":1}""", 400, "INVALID_PARTITIONS"),
            ("PATCH", "topics/t", """{"partitions":3,"settings":{"retention.ms":"soon"}}""", 400, "INVALID_CONFIG"),
            ("PATCH", "topics/t", $$$"""{"settings":{"retention.ms":"{{{new string('1', 40_000)}}}"}}""", 400, "INVALID_REQUEST"),
            ("POST", "topics/t/empty", null, 403, "POLICY_VIOLATION"),
            ("POST", "topics/t/empty", """{"partition":2}""", 400, "INVALID_REQUEST"),
            ("POST", "topics/t/empty", """{"partitions":[1]}""", 400, "INVALID_REQUEST"),
            ("DELETE", "topics/t", null, 403, "TOPIC_DELETION_DISABLED"),
        ];
        foreach (var each in cases)
        {
            foreach (string query in new[] { "?dryRun=true", "" })
            {
                (HttpStatusCode status, JsonElement json) = await fixture.Http.AskAsync(each.Method, each.Path + query, each.Body);
                Assert.Equal(each, each with { Status = (int)status, Error = json.TryGetProperty("error", out JsonElement error) ? error.ToString() : "" });
            }
        }

        Assert.Equal(2, (await fixture.Http.JsonAsync("topics")).GetProperty("topics").EnumerateArray().Single().GetProperty("partitions").GetInt32());
    }

    [Theory]
    [InlineData("retention.ms", "-1", "no limit")]
    [InlineData("flush.ms", "9223372036854775807", "no limit")]
    [InlineData("delivery.delay.ms", "-1", null)]
    [InlineData("segment.ms", "999", null)]
    [InlineData("segment.ms", "90000", "1.5 minutes")]
    [InlineData("segment.ms", "86400001", "about 1 day")]
    [InlineData("log.retention.hours", "168", "7 days")]
    [InlineData("log.retention.hours", "9223372036854775806", "about 1,052,896,351,239,129.7 years")]
    [InlineData("max.message.bytes", "1048588", "about 1 MiB")]
    [InlineData("num.partitions", "5000", null)]
    public void Values_are_shown_in_readable_units(string name, string value, string? expected) => Assert.Equal(expected, SettingText.Readable(name, value));
}
