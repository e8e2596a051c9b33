using System.Collections.Concurrent;
using System.Text.Json.Nodes;

namespace Compat.Checking.Tests.Program;

/// <summary>One run of the program's check command, with its own folder.</summary>
internal sealed class CheckCall : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    private readonly TemporaryDirectory _folder = new();
    private readonly ConcurrentQueue<string> _lines = new();
    private ChildProcess? _process;

    public CheckCall() => Assert.SkipWhen(OperatingSystem.IsWindows(), "The applications need signals and a POSIX shell.");

    public string Samples { get; init; } = File.ReadAllText(Path.Combine(Paths.Repository, "samples", "billing", "orders.jsonl"));

    public string Binary { get; init; } = Path.Combine(Paths.Output, "compat");

    public string Output => $"{string.Join('\n', _lines)}\n{_process?.ErrorText}";

    public static string[] Worker(params string[] traits) =>
        ["--", "dotnet", Path.Combine(Paths.Output, "Compat.CheckedWorker.dll"), .. traits];

    public static string[] Sample(params string[] arguments) => ["--", "dotnet", Path.Combine(Paths.Output, "Billing.dll"), .. arguments];

    public static string[] Only(params string[] scenarios) => [.. scenarios.SelectMany(name => (string[])["--scenario", name])];

    public string PathOf(string name) => Path.Combine(_folder.Path, name);

    public ChildProcess Start(string[] arguments)
    {
        File.WriteAllText(PathOf("orders.jsonl"), Samples);
        string[] files = ["--input", PathOf("orders.jsonl"), "--json", PathOf("report.json"), "--artifacts", _folder.Path];
        string[] command = [.. Programs.WithDefaultSignals, Binary, "check", "--strict", .. files, .. arguments];
        _process = ChildProcess.Start(command[0], command[1..], _lines.Enqueue).Watch(_lines);
        return _process;
    }

    public async Task RunAsync(int exitCode, string[] arguments)
    {
        ChildProcess process = Start(arguments);
        bool hasExited = await process.ExitsWithinAsync(Limit);
        Assert.True(hasExited && process.ExitCode == exitCode, $"Expected exit code {exitCode}:\n{Output}");
    }

    public void AssertFinding(string scenario, string verdict, string fix)
    {
        JsonArray scenarios = JsonNode.Parse(File.ReadAllText(PathOf("report.json")))!["scenarios"]!.AsArray();
        bool isFound = scenarios.Single(each => (string?)each!["name"] == scenario)!["findings"]!.AsArray()
            .Any(each => (string?)each!["verdict"] == verdict && $"{each["fix"]}".Contains(fix, StringComparison.Ordinal));
        Assert.True(isFound, $"Expected {verdict} in {scenario}, with the fix \"{fix}\":\n{Output}");
    }

    public void Dispose()
    {
        _process?.Dispose();
        _folder.Dispose();
    }
}
