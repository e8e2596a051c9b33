// Lists the methods that a broker's start and a tool's first request run, in src/Server/Start.order. The native compiler places these methods side by
// side, so a start reads a small part of the binary. The script needs Linux and valgrind.
//
//   dotnet run scripts/startorder.cs              publishes a native binary with symbols first
//   dotnet run scripts/startorder.cs -- BINARY    uses a binary that was published with -p:StripSymbols=false
//
// Run it when BudgetTests reports too many pages of code.
#:property PublishAot=false
using System.Diagnostics;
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

List<string> profiles = [];
using Process broker = Profile("--ephemeral", "--override", "listeners=PLAINTEXT://127.0.0.1:0", "--override", "schema.registry.listeners=http://127.0.0.1:0");
string address = "";
while (address.Length == 0 && broker.StandardOutput.ReadLine() is { } line)
{
    address = Regex.Match(line, @"is ready on PLAINTEXT://(\S+)").Groups[1].Value;
}

try
{
    Finish(Profile("topics", "--list", "--bootstrap-server", address));
}
finally
{
    // SIGTERM, because valgrind writes nothing after Process.Kill.
    Finish(Process.Start("/bin/sh", ["-c", $"kill {broker.Id}"]));
    Finish(broker);
}

// A managed method has the form Type__Method. Names that start with an underscore belong to C, C++ or the compiler's stubs.
string[] methods =
[
    .. profiles.SelectMany(File.ReadLines).Where(line => Regex.IsMatch(line, "^fn=[^_].*__")).Select(line => line["fn=".Length..]).Distinct().Order(StringComparer.Ordinal),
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
