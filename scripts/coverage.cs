// Lists the branches of the broker's core that the quick tests never take, in artifacts/coverage/uncovered.txt.
//
//   dotnet run scripts/coverage.cs                 the tests of the four core projects
//   dotnet run scripts/coverage.cs -- log testing  these folders of tests/
#:property PublishAot=false
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;

string[] coreProjects = ["Log", "Replication", "Coordination", "Brokers"];
string[] suites = args.Length > 0 ? args : [.. coreProjects.Select(project => project.ToLowerInvariant())];
string root = Path.GetFullPath(Path.Combine(ThisFile(), "..", ".."));
string output = Path.Combine(root, "artifacts", "coverage");

if (suites.FirstOrDefault(suite => !Directory.Exists(Path.Combine(root, "tests", suite))) is { } unknown)
{
    Console.Error.WriteLine($"error: tests/{unknown} does not exist. Name folders of tests/, such as log or brokers.");
    return 2;
}

if (Directory.Exists(output))
{
    Directory.Delete(output, recursive: true);
}

var isTaken = new Dictionary<Branch, bool>();
var failedSuites = new List<string>();
foreach (string suite in suites)
{
    string results = Directory.CreateDirectory(Path.Combine(output, suite)).FullName;
    bool hasPassed = RunTests(suite, results);
    List<(Branch Branch, bool IsTaken)> branches = [.. Directory.GetFiles(results, "coverage.json", SearchOption.AllDirectories).SelectMany(ReadBranches)];
    if (!hasPassed || !branches.Exists(branch => branch.IsTaken))
    {
        failedSuites.Add(suite);
    }

    foreach ((Branch branch, bool isTakenHere) in branches)
    {
        isTaken[branch] = isTakenHere || isTaken.GetValueOrDefault(branch);
    }
}

PrintFolders();
string list = Path.Combine(output, "uncovered.txt");
File.WriteAllLines(list, UncoveredLines());
Console.WriteLine($"The untested branches are listed in {list}");
if (failedSuites.Count > 0)
{
    Console.Error.WriteLine($"error: The figures are incomplete. These suites failed or recorded no coverage: {string.Join(", ", failedSuites)}.");
    return 1;
}

return 0;

// One project runs at a time, because a build of the solution precompiles the libraries, and coverlet cannot instrument those.
bool RunTests(string suite, string results)
{
    string assemblies = string.Join(',', coreProjects.Select(project => $"[Compat.{project}]*"));
    string[] arguments =
    [
        "test", Path.Combine(root, "tests", suite), "--configuration", "Release", "-p:Coverage=true", "--results-directory", results,
        "--collect", $"XPlat Code Coverage;Format=json;SingleHit=true;ExcludeByFile=**/obj/**;Include={assemblies}",
    ];
    using var process = Process.Start("dotnet", arguments);
    process.WaitForExit();
    return process.ExitCode == 0;
}

// coverlet's report nests assemblies, files, classes and methods.
IEnumerable<(Branch Branch, bool IsTaken)> ReadBranches(string report)
{
    return from assembly in JsonElement.Parse(File.ReadAllBytes(report)).EnumerateObject()
           from file in assembly.Value.EnumerateObject()
           from type in file.Value.EnumerateObject()
           from method in type.Value.EnumerateObject()
           from branch in method.Value.GetProperty("Branches").EnumerateArray()
           let line = branch.GetProperty("Line").GetInt32()
           let ordinal = branch.GetProperty("Ordinal").GetInt32()
           select (new Branch(Path.GetRelativePath(root, file.Name), line, method.Name, ordinal), branch.GetProperty("Hits").GetInt32() > 0);
}

void PrintFolders()
{
    foreach (IGrouping<string?, bool> folder in isTaken.GroupBy(entry => Path.GetDirectoryName(entry.Key.File), entry => entry.Value).OrderBy(folder => folder.Key))
    {
        PrintShare(folder.Key, [.. folder]);
    }

    PrintShare("total", [.. isTaken.Values]);
}

static void PrintShare(string? name, bool[] branches)
{
    int taken = branches.Count(true);
    Console.WriteLine($"{name,-50} {taken,6} of {branches.Length,6} branches {(double)taken / branches.Length,8:P1}");
}

IEnumerable<string> UncoveredLines()
{
    return from entry in isTaken
           group entry by entry.Key.File into file
           orderby file.Key
           let source = File.ReadAllLines(Path.Combine(root, file.Key))
           from line in file.GroupBy(entry => entry.Key.Line, entry => entry.Value).OrderBy(line => line.Key)
           where line.Contains(false)
           select $"{file.Key}:{line.Key}: {line.Count(taken => taken)} of {line.Count()}: {source[line.Key - 1].Trim()}";
}

static string ThisFile([CallerFilePath] string path = "") => path;

internal sealed record Branch(string File, int Line, string Method, int Ordinal);
