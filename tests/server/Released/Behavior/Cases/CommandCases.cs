using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Compat.Tools.Tests;

namespace Compat.Server.Tests.Released.Behavior.Cases;

/// <summary>The exit codes and JSON members of the other commands, and the route /faults.</summary>
internal static class CommandCases
{
    private const string WithAuthorizer = """
        {"topics":[{"topic":"orders"}],
         "settings":{"authorizer.class.name":"org.apache.kafka.metadata.authorizer.StandardAuthorizer","allow.everyone.if.no.acl.found":true}}
        """;

    private static readonly string[] Inspections =
    [
        "look TOPIC", "look missing", "topics --describe --topic TOPIC", "get-offsets --topic TOPIC", "configs --describe --topic TOPIC",
    ];

    public static IEnumerable<BehaviorCase> All() =>
    [
        .. Inspections.Select(line => new BehaviorCase($"{line} --output json", program => InspectAsync(program, line))),
        new("pull without DescribeConfigs", program => PullAsync(program)),
        new("pull --strict", program => PullAsync(program, "--strict")),
        new("restore and save", program => RestoreAsync(program, hasAcls: false)),
        new("restore of ACLs without an authorizer", program => RestoreAsync(program, hasAcls: true)),
        new("run of a missing program", async program => Observe(await program.RunProcessAsync("run", "--", program.NewPath("missing")))),
        new("POST /faults as JSON", program => PostFaultAsync(program, "application/json")),
        new("POST /faults as curl -d", program => PostFaultAsync(program, "application/x-www-form-urlencoded")),
    ];

    private static Observation Observe(ToolResult result) => new($"exit {result.ExitCode}", Messages: result.Error);

    private static async Task<Observation> InspectAsync(ObservedProgram program, string line)
    {
        (ObservedCluster cluster, string topic) = await SampleTopics.CreateAsync(program, "JSON Schema");
        ToolResult result = await program.RunToolAsync([.. line.Replace("TOPIC", topic).Split(' '), "--bootstrap-server", cluster.Address, "--output", "json"]);
        return Observe(result) with { Members = result.ExitCode == 0 ? Observation.MembersOf(JsonNode.Parse(result.Out)) : "" };
    }

    private static async Task<ObservedCluster> CreateOrdersAsync(ObservedProgram program, bool hasAcls)
    {
        ObservedCluster cluster = await program.CreateClusterAsync(WithAuthorizer);
        await cluster.RequireAsync("send", """{"topic":"orders","key":"a","value":"lamp"}""");
        if (hasAcls)
        {
            ToolResult added = await ToolCall.RunAsync(
                "acls", "-b", cluster.Address, "--add", "--allow-principal", "User:ANONYMOUS", "--operation", "Read", "--topic", "orders");
            Assert.True(added.ExitCode == 0, added.Error);
        }

        return cluster;
    }

    private static async Task<Observation> PullAsync(ObservedProgram program, params string[] options)
    {
        await using ObservedCluster cluster = await CreateOrdersAsync(program, hasAcls: true);
        string file = program.NewPath("orders.tar");
        ToolResult result = await cluster.RunAsync(["pull", "orders", "--to", file, .. options]);
        return new($"exit {result.ExitCode} {(File.Exists(file) ? "with" : "without")} a file", Messages: result.Error);
    }

    private static async Task<Observation> RestoreAsync(ObservedProgram program, bool hasAcls)
    {
        await using ObservedCluster source = await CreateOrdersAsync(program, hasAcls);
        string path = program.NewPath("state.tar.zst");
        await source.RequireAsync("save", new { path });

        string directory = $"log.dirs={program.NewFolder()}";
        string savedPath = program.NewPath("saved.tar.gz");
        ToolResult restored = await program.RunProcessAsync("restore", path, "--override", directory);
        ToolResult saved = await program.RunProcessAsync("save", savedPath, "--override", directory);
        Assert.True(saved.ExitCode == 0, restored.Error + saved.Error);
        await using ObservedCluster copy = await program.CreateClusterAsync(new { from = new[] { savedPath } });
        return new(string.Join(' ', [$"exit {restored.ExitCode}", .. await copy.RecordsAsync("orders")]), Messages: restored.Error);
    }

    private static async Task<Observation> PostFaultAsync(ObservedProgram program, string contentType)
    {
        string[] settings =
        [
            $"log.dirs={program.NewFolder()}", "listeners=PLAINTEXT://127.0.0.1:0", "schema.registry.listeners=",
            "metrics.host=127.0.0.1", "metrics.port=0", "faults.enable=true",
        ];
        string ready = await program.StartServerAsync("health on port", [.. settings.SelectMany(setting => new[] { "--override", setting })]);
        string url = $"http://127.0.0.1:{Regex.Match(ready, @"health on port (\d+)").Groups[1].Value}/faults";

        using var http = new HttpClient();
        using var fault = new StringContent("""{"api":"Produce","drop":true}""", Encoding.UTF8, contentType);
        using HttpResponseMessage response = await http.PostAsync(url, fault);
        JsonArray faults = JsonNode.Parse(await http.GetStringAsync(url))!.AsArray();
        return new($"status {(int)response.StatusCode} faults {faults.Count}", Observation.MembersOf(faults));
    }
}
