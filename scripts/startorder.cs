// Lists the methods of a start and of frequent requests in src/Server/Start.order. The native compiler places these methods side by side, so a start
// reads a small part of the binary, and a request needs few TLB entries. The script needs Linux and valgrind.
//
//   dotnet run scripts/startorder.cs              publishes a native binary with symbols first
//   dotnet run scripts/startorder.cs -- BINARY    uses a binary that was published with -p:StripSymbols=false
//
// Run it when BudgetTests reports too many pages of code.
#:property PublishAot=false
using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

string root = Path.GetDirectoryName(Path.GetDirectoryName(ThisFile()))!;
string work = Directory.CreateDirectory(Path.Combine(root, "artifacts", "startorder")).FullName;
string binary = args is [var given] ? Path.GetFullPath(given) : Path.Combine(work, "compat");
if (args.Length == 0)
{
    Finish(Process.Start("dotnet", [
        "publish", Path.Combine(root, "src", "Server"), "--configuration", "Release", "--use-current-runtime", "--output", work, "--verbosity", "quiet",
        "--property:StripSymbols=false", "--property:NativeDebugSymbols=false"]));
}

string load = Path.Combine(work, "load");
Finish(Process.Start("dotnet", ["build", Path.Combine(root, "tests", "load"), "--configuration", "Release", "--output", load, "--verbosity", "quiet"]));

List<string> profiles = [];
Serve([], address => Finish(Profile("topics", "--list", "--bootstrap-server", address)));
HashSet<string> ofStart = [.. profiles.SelectMany(File.ReadLines).Where(line => line.StartsWith("fn=", StringComparison.Ordinal)).Select(line => line["fn=".Length..])];

string[] scenarios = ["roundtrip --acks all --replication 3", "produce --acks all --replication 3 --size 1024 --rate 5000", "endtoend --rate 200", "commit", "share-endtoend --rate 200", "groups --groups 20"];
Serve(["--brokers", "3"], address => Array.ForEach(
    scenarios, scenario => Finish(Process.Start(Path.Combine(load, "compat-load"), $"{scenario} --bootstrap {address} --warmup 0.1 --seconds 4"))));

// Each call site has the lines "cfn=NAME" and "calls=COUNT POSITION".
const int FrequentCalls = 50;
HashSet<string> frequent =
[
    .. Regex.Matches(File.ReadAllText(profiles[^1]), @"(?m)^cfn=(.*)\ncalls=(\d+)")
        .GroupBy(call => call.Groups[1].Value, call => long.Parse(call.Groups[2].Value, CultureInfo.InvariantCulture))
        .Where(calls => calls.Sum() >= FrequentCalls).Select(calls => calls.Key),
];

// A managed method has the form Type__Method. Names that start with an underscore belong to C, C++ or the compiler's stubs.
// The methods of both sets lie in the middle, so that each set is contiguous.
string[] methods =
[
    .. ofStart.Union(frequent).Where(name => Regex.IsMatch(name, "^[^_].*__"))
        .OrderBy(name => !frequent.Contains(name) ? 0 : ofStart.Contains(name) ? 1 : 2).ThenBy(name => name, StringComparer.Ordinal),
];
if (methods.Length == 0)
{
    throw new InvalidOperationException($"{binary} has no symbols; publish it with -p:StripSymbols=false");
}

string path = Path.Combine(root, "src", "Server", "Start.order");
File.WriteAllLines(path, methods);
Console.WriteLine($"{methods.Length} methods: {path}");

static string ThisFile([CallerFilePath] string path = "") => path;

static void Finish(Process process)
{
    if (process.StartInfo.RedirectStandardOutput)
    {
        process.StandardOutput.ReadToEnd();
    }

    process.WaitForExit();
    if (process.ExitCode != 0)
    {
        throw new InvalidOperationException($"failed: {process.StartInfo.FileName} {string.Join(' ', process.StartInfo.ArgumentList)}");
    }
}

void Serve(string[] options, Action<string> use)
{
    using Process broker = Profile(
        ["--ephemeral", .. options, "--override", "listeners=PLAINTEXT://127.0.0.1:0", "--override", "schema.registry.listeners=http://127.0.0.1:0"]);
    string address = "";
    while (address.Length == 0 && broker.StandardOutput.ReadLine() is { } line)
    {
        address = Regex.Match(line, @"is ready on PLAINTEXT://([\d.:]+)").Groups[1].Value;
    }

    Task<string> output = broker.StandardOutput.ReadToEndAsync();
    try
    {
        use(address);
    }
    finally
    {
        // SIGTERM, because valgrind writes nothing after Process.Kill.
        Finish(Process.Start("/bin/sh", ["-c", $"kill {broker.Id}"]));
        output.Wait();
        Finish(broker);
    }
}

Process Profile(params string[] arguments)
{
    profiles.Add(Path.Combine(work, $"profile{profiles.Count}"));
    string[] options = ["--tool=callgrind", "--quiet", "--demangle=no", "--separate-recs=1", "--compress-strings=no", $"--callgrind-out-file={profiles[^1]}"];

    // Without a heap limit, the runtime reserves more addresses than valgrind has.
    return Process.Start(new ProcessStartInfo("valgrind", [.. options, binary, .. arguments])
    {
        RedirectStandardOutput = true,
        Environment = { ["DOTNET_GCHeapHardLimit"] = "10000000" },
    })!;
}
