using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.InteropServices;
using Compat.Clients.Tests.Broker;

namespace Compat.Clients.Tests;

/// <summary>
/// Limits for the start of the native binary. They are counts, so a busy machine does not change them. Each limit is a few per cent above the figure in
/// docs/PERFORMANCE.md.
/// </summary>
[Trait("Needs", "NativeBinary")]
public partial class BudgetTests
{
    private const long MaxInstructions = 30_500_000;
    private const long MaxPageFaults = 4_100;
    private const long MaxPrivateKilobytes = 15_100;
    private const long MaxBinaryBytes = 38_200_000;

    // This limit has more room, because every change of the start's code outdates some entries of the order file. Without the file, the count is 1,200.
    private const long MaxCodePages = 650;

    private const string Advice = "CONTRIBUTING.md, section \"The start budget\", says what to do";
    private const int PageBytes = 4096;
    private const int DisableHugePages = 41;

    // A broker without configuration also opens the schema registry's port.
    private static readonly string[] Arguments =
        ["--ephemeral", "--override", "listeners=PLAINTEXT://127.0.0.1:0", "--override", "schema.registry.listeners=http://127.0.0.1:0"];

    [Fact]
    public void The_binary_stays_small() => AssertWithin(MaxBinaryBytes, new FileInfo(RequireBinary()).Length, "bytes in the binary");

    [Fact]
    public async Task A_start_touches_little_memory()
    {
        string binary = RequireBinary();
        using TemporaryDirectory directory = new();

        // The kernel has huge pages only at times, so the count is taken without them. Child processes inherit this setting.
        Assert.Equal(0, ControlProcess(DisableHugePages, 1, 0, 0, 0));
        using ChildProcess broker = await StartAsync(binary, Arguments, directory);

        // The minor and major faults are fields 10 and 12. The name in field 2 may contain spaces.
        string[] fields = File.ReadAllText($"/proc/{broker.Id}/stat").Split(") ")[^1].Split(' ');
        AssertWithin(MaxPageFaults, Number(fields[10 - 3]) + Number(fields[12 - 3]), "page faults");
        AssertWithin(MaxPrivateKilobytes, ValueOf("RssAnon:", File.ReadLines($"/proc/{broker.Id}/status")), "kB of private memory");
    }

    [Fact]
    public async Task A_start_runs_few_instructions_on_few_pages()
    {
        using TemporaryDirectory directory = new();
        string profile = Path.Combine(directory.Path, "profile");
        string[] callgrind = ["--tool=callgrind", "--vgdb=no", "--dump-instr=yes", "--compress-pos=no", $"--callgrind-out-file={profile}"];
        using ChildProcess broker = await StartAsync("valgrind", [.. callgrind, RequireBinary(), .. Arguments], directory);

        broker.EndWithoutShutdown();
        Assert.True(await broker.ExitsWithinAsync(Wait.Limit), "valgrind ends");

        string[] lines = File.ReadAllLines(profile);
        IEnumerable<long> addresses = lines.Where(line => line.StartsWith("0x", StringComparison.Ordinal)).Select(line => Convert.ToInt64(line.Split(' ')[0], 16));
        AssertWithin(MaxInstructions, ValueOf("totals:", lines), "instructions");
        AssertWithin(MaxCodePages, addresses.DistinctBy(address => address / PageBytes).Count(), "pages of code (src/Server/Start.order may be out of date)");
    }

    private static string RequireBinary()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the counts come from /proc and valgrind");
        return BrokerBinary.Require(BrokerBinary.Native)!;
    }

    private static async Task<ChildProcess> StartAsync(string file, string[] arguments, TemporaryDirectory directory)
    {
        // The number of threads follows the number of processors. Without a heap limit, the runtime reserves more addresses than valgrind has.
        var environment = new Dictionary<string, string> { ["DOTNET_PROCESSOR_COUNT"] = "2", ["DOTNET_GCHeapHardLimit"] = "10000000", ["TMPDIR"] = directory.Path };
        ConcurrentQueue<string> lines = [];
        ChildProcess process = ChildProcess.Start(file, arguments, lines.Enqueue, environment);
        try
        {
            await Wait.UntilAsync(() => process.HasExited || lines.Any(line => line.Contains(" is ready on ", StringComparison.Ordinal)), () => $"a start line; {process.Evidence}");
            Assert.False(process.HasExited, process.Evidence);
            return process;
        }
        catch
        {
            process.Dispose();
            throw;
        }
    }

    private static void AssertWithin(long limit, long count, string what)
    {
        TestContext.Current.TestOutputHelper?.WriteLine($"{count:N0} {what}");
        Assert.True(count > 0 && count <= limit, $"{count:N0} {what}; the limit is {limit:N0}. {Advice}.");
    }

    private static long ValueOf(string name, IEnumerable<string> lines) =>
        Number(lines.Single(line => line.StartsWith(name, StringComparison.Ordinal)).Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)[1]);

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int ControlProcess(int option, nuint second, nuint third, nuint fourth, nuint fifth);
}
