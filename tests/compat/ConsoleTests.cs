using Compat.Clients.Tests.Broker;
using Compat.Clients.Tests.Drivers;

namespace Compat.Clients.Tests;

/// <summary>Runs each file of browser tests in tests/console against the native binary.</summary>
[Trait("Needs", "NativeBinary")]
public class ConsoleTests
{
    private static readonly string Folder = Path.Combine(Paths.Repository, "tests", "console");

    private static readonly string[] Names = [.. Directory.GetFiles(Folder, "*.test.mjs").Select(file => Path.GetFileName(file)).Order(StringComparer.Ordinal)];

    // These take a third of the time, and mostly test appearance, keys and live updates.
    private static readonly string[] WeeklyNames =
        [.. ((string[])["look", "record-edit-property", "records-live", "records-look", "search", "sending", "shell", "topics"]).Select(name => $"{name}.test.mjs")];

    // xunit runs a theory's rows one after the other. The files mostly wait, so the first row starts them all, three at a time.
    private static readonly SemaphoreSlim Browsers = new(3);
    private static readonly Dictionary<string, Task<(int ExitCode, string Output, string Error)?>> Runs = [];

    public static TheoryData<string> Files => [.. Names.Except(WeeklyNames)];

    public static TheoryData<string> WeeklyFiles => [.. WeeklyNames];

    [Theory]
    [MemberData(nameof(Files))]
    public Task The_console_works_in_a_browser(string file) => PassAsync(file, Names.Except(WeeklyNames));

    [Theory]
    [MemberData(nameof(WeeklyFiles))]
    [Trait("Runs", "Weekly")]
    public Task The_details_of_the_console_work_in_a_browser(string file) => PassAsync(file, WeeklyNames);

    private static async Task PassAsync(string file, IEnumerable<string> group)
    {
        string binary = BrokerBinary.Require(BrokerBinary.Native)!;
        if (Environment.GetEnvironmentVariable("COMPAT_CHROMIUM") is null && !File.Exists("/usr/bin/chromium-headless-shell") && !File.Exists("/usr/bin/chromium"))
        {
            Programs.Missing("Chromium", "install chromium-headless-shell or chromium, or name another program in COMPAT_CHROMIUM");
        }

        if (!Directory.Exists(Path.Combine(Folder, "node_modules", "playwright-core")))
        {
            Programs.Missing("playwright-core", "run npm install in tests/console");
        }

        Programs.Require("node");
        await Installed.RequireAsync(ClientKinds.Kcat);
        await Installed.RequireAsync(ClientKinds.ConfluentPython);

        foreach (string name in group.Where(name => !Runs.ContainsKey(name)))
        {
            Runs[name] = RunAsync(name, binary);
        }

        (int exitCode, string output, string error) = await Runs[file] ?? (1, "", "node cannot be started");

        TestContext.Current.TestOutputHelper!.WriteLine(output + error);
        Assert.True(exitCode == 0, $"node --test {file} ended with exit code {exitCode}");
    }

    private static async Task<(int ExitCode, string Output, string Error)?> RunAsync(string file, string binary)
    {
        await Browsers.WaitAsync();
        try
        {
            // The time-out only ends a file that hangs. On a busy machine, the longest file takes several minutes.
            string[] arguments = ["--test", "--test-reporter=spec", "--test-timeout=1800000", Path.Combine(Folder, file)];
            return await ChildProcess.RunAsync("node", arguments, new Dictionary<string, string> { ["COMPAT_BINARY"] = binary });
        }
        finally
        {
            Browsers.Release();
        }
    }
}
