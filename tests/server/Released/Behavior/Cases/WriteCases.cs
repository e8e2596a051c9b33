using System.Text.Json.Nodes;
using Compat.Tools.Tests;

namespace Compat.Server.Tests.Released.Behavior.Cases;

/// <summary>The bytes and partitions that <c>compat send</c> and the control API store.</summary>
internal static class WriteCases
{
    private const string Order = """{"id":2,"item":"lamp"}""";

    private static readonly Dictionary<string, string> Files = new()
    {
        ["events.jsonl"] = $"{Order}\n",
        ["unfit.jsonl"] = """{"id":"two"}""",
        ["events.csv"] = "id,item\r\n2,lamp\r\n",
        ["unfit.csv"] = "id,item\ntwo,lamp\n",
        ["records.jsonl"] = $$"""{"key":"k","headers":{"trace":"1"},"value":{{Order}}}""",
        ["keyed.txt"] = $"k:{Order}\n",
        ["pretty.json"] = "{\n  \"id\": 2\n}\n",
        ["placed.jsonl"] = """{"key":"a","value":"1","partition":5}""",
        ["order.avsc"] = SampleTopics.AvroOrder,
    };

    private static readonly string[] Inputs =
    [
        Order, """{"id":2}""", "hello", "--file events.jsonl", "--file unfit.jsonl", "--file events.csv", "--file unfit.csv",
        "--file records.jsonl", "--file keyed.txt -K :", "--file pretty.json --format whole",
    ];

    private static readonly string[] WithOptions =
    [
        $"{Order} --value-format schema", $"{Order} --value-format avro-json", $"{Order} --registry --value-message Placed",
        "--file events.jsonl --value-format text", "--file events.jsonl --format lines",
    ];

    private static readonly string[] Partitioned =
    [
        "-K : a:1 b:2 c:3 d:4 customer-17:5", "--key a --partition 3 --header h=1 x", "--tombstone a b",
        "--key 7 --key-format long 1.5 --value-format double", "--key 7 --key-format int 00ff --value-format hex",
        "--file events.csv --key-field id", "--file placed.jsonl", "--file placed.jsonl --ignore-partitions",
        "--file events.csv --key-field item --schema order.avsc", "--key a x --output json",
    ];

    private static readonly string[] ControlBodies =
    [
        $$"""{"value":{{Order}}}""", $$"""{"value":{{Order}},"valueSubject":"TOPIC-value"}""",
        """{"value":{"id":2},"valueSubject":"TOPIC-value"}""", """{"value":{"id":2},"valueFormat":"schema"}""",
        """{"key":{"base64":"AP8="},"value":"hello","headers":[["a","1"],["a","2"]]}""", """{"key":7}""",
    ];

    public static IEnumerable<BehaviorCase> All()
    {
        foreach (string kind in SampleTopics.Kinds)
        {
            foreach (string line in Inputs.Concat(Inputs.Select(input => $"{input} --registry")).Concat(WithOptions))
            {
                yield return new($"send {line} [{kind}]", program => SendAsync(program, line, kind, partitions: 1));
            }

            foreach (string body in ControlBodies)
            {
                yield return new($"control send {body} [{kind}]", program => PostAsync(program, body, kind));
            }
        }

        foreach (string line in Partitioned)
        {
            yield return new($"send {line} [6 partitions]", program => SendAsync(program, line, "no schema", partitions: 6));
        }
    }

    private static async Task<Observation> SendAsync(ObservedProgram program, string line, string kind, int partitions)
    {
        (ObservedCluster cluster, string topic) = await SampleTopics.CreateAsync(program, kind, partitions);
        int before = (await cluster.RecordsAsync(topic)).Length;
        IEnumerable<string> words = line.Split(' ').Select(word => Files.TryGetValue(word, out string? text) ? program.NewFile(word, text) : word);
        ToolResult result = await cluster.RunAsync(["send", topic, .. words]);
        string members = result.Out.StartsWith('[') ? Observation.MembersOf(JsonNode.Parse(result.Out)) : "";
        return Observe($"exit {result.ExitCode}", result.ExitCode != 0, (await cluster.RecordsAsync(topic))[before..], members, result.Error);
    }

    private static async Task<Observation> PostAsync(ObservedProgram program, string body, string kind)
    {
        (ObservedCluster cluster, string topic) = await SampleTopics.CreateAsync(program, kind);
        int before = (await cluster.RecordsAsync(topic)).Length;
        JsonNode request = JsonNode.Parse(body.Replace("TOPIC", topic))!;
        request["topic"] = topic;
        (int status, JsonNode response) = await cluster.CallAsync("send", request);
        string[] stored = (await cluster.RecordsAsync(topic))[before..];
        return Observe($"status {status}", status != 200, stored, Observation.MembersOf(response), response.ToJsonString());
    }

    private static Observation Observe(string outcome, bool hasFailed, string[] stored, string members, string messages) =>
        hasFailed && stored.Length == 0 ? Observation.Refusal(outcome, messages) : new(string.Join(' ', [outcome, .. stored]), members, messages);
}
