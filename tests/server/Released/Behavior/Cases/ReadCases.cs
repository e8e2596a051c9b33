using System.Text;
using System.Text.Json.Nodes;
using Compat.Tools.Tests;

namespace Compat.Server.Tests.Released.Behavior.Cases;

/// <summary>What <c>compat read</c> prints, and what <c>compat pull</c> selects.</summary>
internal static class ReadCases
{
    private const long NewYear = 1_767_225_600_000;

    private static readonly string[] Visits =
    [
        """{"id":0,"at":"2026-04-30T09:00:00Z","name":"Ann"}""",
        """{"id":1,"at":"2026-05-01T09:00:00Z","name":null}""",
        """{"id":2,"at":"2026-05-02T09:00:00+02:00","tags":["new"]}""",
        """{"schema":{"type":"int32","optional":false},"payload":3}""",
    ];

    private static readonly string[] Reads =
    [
        "--max-messages 3", "--output json", "--last 1", "--last 1 --value-format connect", "--offset 1 --format %p/%o/%k/%S/%h/%T;",
        "--since 2026-01-01T00:00:01Z --until 2026-01-01T00:00:03Z --format %o", "--partition 9",
    ];

    private static readonly string[] Decodings = ["--registry --output json", "--registry --format %o:%s"];

    private static readonly string[] Pulls =
    [
        "--last 2", "--offsets 1-2", "--key k1", "--header n=2", "--since 2026-01-01T00:00:02Z", "--where ann", "--where id>=1",
        "--where name=null", "--where tags=new", "--where at:2026-05", "--where at>2026-05-01", "--where at>=2026-05-01",
        "--where at<2026-05-01", "--where at<=2026-05-01", "--where at=2026-05-01", "--where at!=2026-05-01", "--where at>2026-04",
        "--where at<2026-05-02T08:00:00Z",
    ];

    public static IEnumerable<BehaviorCase> All() =>
    [
        .. Reads.Select(line => new BehaviorCase($"read {line}", program => ReadAsync(program, line))),
        .. SampleTopics.Kinds.SelectMany(kind => Decodings.Select(line => new BehaviorCase($"read {line} [{kind}]", program => DecodeAsync(program, line, kind)))),
        .. Pulls.Select(line => new BehaviorCase($"pull {line}", program => PullAsync(program, line))),
    ];

    private static async Task<(ObservedCluster Cluster, string Topic)> CreateVisitsAsync(ObservedProgram program)
    {
        (ObservedCluster cluster, string topic) = await SampleTopics.CreateAsync(program);
        foreach ((int index, string value) in Visits.Index())
        {
            await cluster.RequireAsync("send", new { topic, key = $"k{index}", value, headers = new { n = $"{index}" }, timestamp = NewYear + (index * 1000) });
        }

        return (cluster, topic);
    }

    private static async Task<Observation> ReadAsync(ObservedProgram program, string line)
    {
        (ObservedCluster cluster, string topic) = await CreateVisitsAsync(program);
        return Observe(await cluster.RunAsync(["read", topic, .. line.Split(' ')]));
    }

    private static async Task<Observation> DecodeAsync(ObservedProgram program, string line, string kind)
    {
        (ObservedCluster cluster, string topic) = await SampleTopics.CreateAsync(program, kind);
        return Observe(await cluster.RunAsync(["read", topic, .. line.Split(' ')]));
    }

    private static Observation Observe(ToolResult result)
    {
        if (!result.Out.StartsWith('{'))
        {
            return new(Describe(result.ExitCode, result.Out), Messages: result.Error);
        }

        JsonArray records = JsonNode.Parse($"[{result.Out.Replace('\n', ',')}]")!.AsArray();
        IEnumerable<string?> values = records.Select(record => record!["value"] is JsonValue text ? text.ToString() : record["value"]?.ToJsonString());
        return new(Describe(result.ExitCode, string.Join(';', values)), Observation.MembersOf(records), result.Error);
    }

    private static string Describe(int exitCode, string output) => $"exit {exitCode} <{Observation.Escape(Encoding.UTF8.GetBytes(output))}>";

    private static async Task<Observation> PullAsync(ObservedProgram program, string line)
    {
        (ObservedCluster cluster, string topic) = await CreateVisitsAsync(program);
        string file = program.NewPath("visits.tar");
        ToolResult result = await cluster.RunAsync(["pull", topic, "--to", file, .. line.Split(' ')]);
        Assert.True(File.Exists(file), result.Error);

        // Neither the archive nor its batches are compressed.
        string archive = await File.ReadAllTextAsync(file, Encoding.Latin1);
        IEnumerable<int> copied = Enumerable.Range(0, Visits.Length).Where(index => archive.Contains(Visits[index], StringComparison.Ordinal));
        return new($"exit {result.ExitCode} offsets [{string.Join(',', copied)}]", Messages: result.Error);
    }
}
