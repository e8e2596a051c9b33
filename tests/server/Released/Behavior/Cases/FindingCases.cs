using System.Text.Json.Nodes;
using Compat.Tools.Tests;

namespace Compat.Server.Tests.Released.Behavior.Cases;

/// <summary>Short tests on test clusters. Each passes, passes with a warning, or fails.</summary>
internal static class FindingCases
{
    private const string SeededPoison = "seeded poison record";
    private const string Count = """expect-count {"topic":"orders","count":1}""";
    private const string Send = """send {"topic":"orders","key":"a","value":{"id":1,"item":"lamp"}}""";
    private const string Schema = """
        register-schema {"subject":"orders-value","schema":{"type":"record","name":"Order","fields":[
          {"name":"at","type":{"type":"long","logicalType":"timestamp-millis"}}]}}
        """;

    // A step is an operation with its body, or "client" with the arguments of the command send.
    private static readonly Dictionary<string, string[]> Steps = new()
    {
        ["expectations"] = [Send, Count, """expect-record {"topic":"orders","key":"a"}""", Absence("\"key\":\"b\"")],
        ["record of a client"] = ["client lamp", Count, """read {"topic":"orders"}"""],
        ["restore"] = [Send, "snapshot {}", Send, """restore {"snapshot":1}""", Count],
        ["optional fault"] = ["""add-fault {"drop":true,"optional":true}"""],
        ["missed fault"] = ["""add-fault {"drop":true}"""],
        ["missing topic"] = ["""expect-count {"topic":"ordres","count":0}"""],
        ["missing group"] = ["""expect-members {"group":"g","count":0}"""],
        ["caught up with nothing"] = ["""expect-caught-up {"group":"g","topic":"orders"}"""],
        ["lost response without acks"] =
            ["""add-fault {"api":"Produce","loseAnswer":true,"times":1}""", "client lamp --command-property acks=0", """expect-record {"topic":"orders"}"""],
        ["Avro record"] = [Schema, SendAvro("\"at\":1767225600000"), Count],
        ["plain JSON for Avro"] = [Schema, Send],
        ["dropped member"] = [Schema, SendAvro("\"at\":0,\"other\":1")],
        ["timestamp in seconds"] = [Schema, SendAvro("\"at\":1767225600")],
        ["timestamp of 30 seconds"] = [Schema, SendAvro("\"at\":30000")],
        ["pattern that fits no schema"] = [Schema, SendAvro("\"at\":0"), Absence("\"value\":{\"other\":1}")],
        ["absence of an exact text"] = [Send, Absence("\"value\":\"{}\"")],
        ["sent poison record"] = [Schema, """send {"topic":"orders","value":"poison"}""", Count],
        ["poison record of a client"] = [Schema, "client poison --value-format text", Count],
        [SeededPoison] = [Schema, Count],
        [$"{SeededPoison} and one of a client"] = [Schema, "client poison --value-format text", """expect-count {"topic":"orders","count":2}"""],
    };

    public static IEnumerable<BehaviorCase> All() =>
    [
        .. Steps.Keys.Select(name => new BehaviorCase($"test with {name}", program => RunAsync(program, name, warningsAsErrors: false))),
        new("read --strict", RunCommandsAsync),
    ];

    public static async Task<Observation> RunAsync(ObservedProgram program, string name, bool warningsAsErrors)
    {
        Dictionary<string, object> options = new() { ["warningsAsErrors"] = warningsAsErrors, ["topics"] = JsonNode.Parse("""[{"topic":"orders"}]""")! };
        if (name.StartsWith(SeededPoison, StringComparison.Ordinal))
        {
            options["from"] = new[] { program.NewFile("orders.jsonl", """{"key":"a","value":"poison"}""") };
        }

        await using ObservedCluster cluster = await program.CreateClusterAsync(options);
        foreach (string[] step in Steps[name].Select(line => line.Split(' ', 2)))
        {
            if (await RunStepAsync(cluster, step[0], step[1]) is { } finding)
            {
                return new("fails", Messages: finding);
            }
        }

        (int status, JsonNode body) = await cluster.CallAsync("warnings", "{}");
        string result = status switch
        {
            200 when body["warnings"]!.AsArray().Count > 0 => "passes with a warning",
            200 => "passes",
            422 => "fails",
            _ => $"status {status}",
        };
        return new(result, Messages: body.ToJsonString());
    }

    /// <summary>Returns the message of a finding; null if the step has passed.</summary>
    private static async Task<string?> RunStepAsync(ObservedCluster cluster, string operation, string body)
    {
        if (operation is "client" or "register-schema")
        {
            await PrepareAsync(cluster, operation, body);
            return null;
        }

        (int status, JsonNode reply) = await cluster.CallAsync(operation, body);
        Assert.True(status == 200 || $"{reply["message"]}".Contains("To accept this", StringComparison.Ordinal), reply.ToJsonString());
        return status == 200 ? null : reply.ToJsonString();
    }

    private static Task PrepareAsync(ObservedCluster cluster, string operation, string body) => operation switch
    {
        // The next step checks that the record has arrived.
        "client" => cluster.RunAsync(["send", "orders", .. body.Split(' ')]),

        // On an overloaded machine, the first registration can fail while the broker creates _schemas.
        _ => Eventually.True(async () => (await cluster.CallAsync(operation, body)).Status == 200),
    };

    private static async Task<Observation> RunCommandsAsync(ObservedProgram program)
    {
        (ObservedCluster cluster, string topic) = await SampleTopics.CreateAsync(program, "empty Avro");
        ToolResult sent = await cluster.RunAsync("send", topic, """{"id":1}""", "--registry");
        ToolResult read = await cluster.RunAsync("read", topic, "--registry", "--strict");
        return new($"exit {sent.ExitCode} {read.ExitCode}", Messages: sent.Error + read.Error);
    }

    private static string Absence(string members) => $$"""expect-no-record {"topic":"orders",{{members}},"withinMs":0}""";

    private static string SendAvro(string members) => $$"""send {"topic":"orders","value":{ {{members}} },"valueSubject":"orders-value"}""";
}
