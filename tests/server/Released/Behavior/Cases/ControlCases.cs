using System.IO.Hashing;
using System.Text;
using System.Text.Json.Nodes;
using Compat.Tools.Tests;

namespace Compat.Server.Tests.Released.Behavior.Cases;

/// <summary>The statuses and members of the control API, on which the test packages of all languages depend.</summary>
internal static class ControlCases
{
    private const int Partitions = 6;
    private const string Stored = """{"key":"a","value":{"id":1,"total":1.50,"tags":["x","y"]},"headers":{"trace":"1"}}""";

    // Each runs on a topic that has the record above.
    private static readonly string[] OnTopic =
    [
        "read {}", "leader {}", "end-offsets {}", "empty-topic {}", "delete-topic {}", """committed {"group":"g"}""",
        """expect-record {"key":"a"}""", """expect-record {"key":"a","value":null}""", """expect-record {"value":{"total":1.5}}""",
        """expect-record {"headers":{"trace":"1"}}""", """expect-record {"value":{"id":"1"},"withinMs":50}""",
        """expect-record {"value":{"tags":["x"]},"withinMs":50}""", """expect-record {"tombstone":true,"withinMs":50}""",
        """expect-no-record {"key":"b","withinMs":50}""", """expect-no-record {"key":"a","withinMs":50}""",
        """expect-count {"count":1}""", """expect-count {"count":2,"withinMs":50}""",
        """expect-commit {"group":"g","offset":1,"withinMs":50}""", """expect-caught-up {"group":"g","withinMs":50}""",
    ];

    // Each has its own cluster.
    private static readonly string[][] Sequences =
    [
        ["controller {}", """coordinator {"group":"g"}""", "report {}", "traffic {}", """advance-clock {"ms":1000}"""],
        ["""add-fault {"api":"Produce","loseAnswer":true}""", """expect-hits {"fault":1,"withinMs":50}""", """remove-fault {"fault":1}""", "clear-faults {}"],
        ["""send {"topic":"a","value":"1"}""", "snapshot {}", """send {"topic":"a","value":"2"}""", """restore {"snapshot":1}""", """expect-count {"topic":"a","count":1}"""],
        ["""pause {"broker":1}""", """resume {"broker":1}""", """kill {"broker":1}""", """start {"broker":1}""", """restart {"broker":1}"""],
        ["reset {}", "warnings {}"],
    ];

    public static IEnumerable<BehaviorCase> All() =>
    [
        new("control cluster", async program => new("created", Observation.MembersOf((await program.SharedCluster).Description))),
        .. OnTopic.Select(line => new BehaviorCase($"control {line}", program => CallOnTopicAsync(program, line))),
        .. Sequences.Select(lines => new BehaviorCase($"control {string.Join(", ", lines.Select(line => line.Split(' ')[0]))}", program => CallAllAsync(program, lines))),
        new("control send of seeded keys after a librdkafka write", program => SendKeysAsync(program, seeded: "abcdef")),
        new("control send of new keys after a librdkafka write", program => SendKeysAsync(program, seeded: "")),
        new("control absence before an expected retry", program => ExpectAbsenceAsync(program, expectsRetry: true)),
        new("control absence before an unexpected retry", program => ExpectAbsenceAsync(program, expectsRetry: false)),
    ];

    private static async Task<Observation> CallOnTopicAsync(ObservedProgram program, string line)
    {
        (ObservedCluster cluster, string topic) = await SampleTopics.CreateAsync(program);
        await cluster.RequireAsync("send", WithTopic(Stored));
        string[] parts = line.Split(' ', 2);
        return await ObserveAsync(cluster, [$"{parts[0]} {WithTopic(parts[1])}"]);

        string WithTopic(string json)
        {
            JsonNode body = JsonNode.Parse(json)!;
            body["topic"] = topic;
            return body.ToJsonString();
        }
    }

    private static async Task<Observation> CallAllAsync(ObservedProgram program, string[] lines)
    {
        await using ObservedCluster cluster = await program.CreateClusterAsync("{}");
        return await ObserveAsync(cluster, lines);
    }

    private static async Task<Observation> ObserveAsync(ObservedCluster cluster, string[] lines)
    {
        List<int> statuses = [];
        JsonObject responses = [];
        foreach (string[] parts in lines.Select(line => line.Split(' ', 2)))
        {
            (int status, JsonNode body) = await cluster.CallAsync(parts[0], parts[1]);
            statuses.Add(status);
            responses[parts[0]] = body;
        }

        string outcome = $"status {string.Join(' ', statuses)}";
        return statuses.TrueForAll(status => status is 400 or 404)
            ? Observation.Refusal(outcome, responses.ToJsonString())
            : new(outcome, Observation.MembersOf(responses), responses.ToJsonString());
    }

    private static async Task<Observation> SendKeysAsync(ObservedProgram program, string seeded)
    {
        const string Topic = "prices";
        string seed = string.Join('\n', seeded.Select(key => $$"""{"key":"{{key}}","value":"old"}"""));
        string[] from = seeded.Length == 0 ? [] : [program.NewFile("prices.jsonl", seed)];
        string topics = program.NewFile("topics.yaml", $"topics:\n  {Topic}:\n    partitions: {Partitions}\n");
        await using ObservedCluster cluster = await program.CreateClusterAsync(new { from = from.Append(topics) });

        // librdkafka partitions by the CRC-32 of the key.
        IEnumerable<string> written = Enumerable.Range(0, 10)
            .Select(key => $$"""{"key":"{{key}}","value":"other","partition":{{Crc32.HashToUInt32(Encoding.UTF8.GetBytes($"{key}")) % Partitions}}}""");
        Assert.Equal(0, (await cluster.RunAsync("send", Topic, "--file", program.NewFile("app.jsonl", string.Join('\n', written)))).ExitCode);

        List<string> places = [];
        foreach (char key in "abcdef")
        {
            JsonNode sent = await cluster.RequireAsync("send", new { topic = Topic, key, value = "new" });
            places.Add($"{key}={sent["partition"]}");
        }

        return new($"partitions {string.Join(' ', places)}");
    }

    private static async Task<Observation> ExpectAbsenceAsync(ObservedProgram program, bool expectsRetry)
    {
        ObservedCluster cluster = await program.CreateClusterAsync("""{"topics":[{"topic":"orders"}]}""");
        await cluster.RequireAsync("add-fault", """{"api":"Produce","answer":"NOT_ENOUGH_REPLICAS","times":1}""");

        // An expected retry must follow the absence. An unexpected one must arrive within the 10 s that the cluster waits for it.
        int backoffMs = expectsRetry ? 7000 : 2000;

        // The application is always the current build, whose clock stops while the machine stalls.
        Task<ToolResult> application = ToolCall.RunAsync(
            "send", "orders", "lamp", "-b", cluster.Address,
            "--command-property", $"retry.backoff.ms={backoffMs}", "--command-property", $"retry.backoff.max.ms={backoffMs}");
        await cluster.RequireAsync("expect-hits", """{"fault":1}""");
        (int absence, JsonNode response) = await cluster.CallAsync("expect-no-record", """{"topic":"orders","withinMs":50}""");
        Assert.Equal(0, (await application).ExitCode);
        if (expectsRetry)
        {
            await cluster.RequireAsync("expect-record", """{"topic":"orders","value":"lamp"}""");
        }

        int end = await cluster.DeleteAsync();
        return new(absence == 200 && end == 200 ? "the test passes" : "the test fails", Messages: response.ToJsonString());
    }
}
