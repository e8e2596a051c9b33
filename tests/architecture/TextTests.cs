using System.Text.RegularExpressions;

namespace Compat.Architecture.Tests;

/// <summary>Rules that a search can hold. Each failure names file, line and what to do instead.</summary>
public partial class TextTests
{
    private static readonly string[] TextExtensions =
        [".cs", ".csproj", ".props", ".targets", ".sln", ".json", ".md", ".kapi", ".py", ".js", ".mjs", ".ts", ".go", ".java", ".xml", ".sh", ".yml", ".yaml", ".txt", ".editorconfig", ".properties", ".npmrc"];

    [Fact]
    public void No_file_names_the_host_of_a_package_registry() =>
        Rule.Holds(Search(TextFiles(), RegistryHost().IsMatch), "Leave the choice of a registry or mirror to the user's package manager.");

    [Fact]
    public void No_lock_file_names_a_host() => Rule.Holds(
        Search(Repository.FilesUnder("tests", "package-lock.json"), line => line.Contains("\"resolved\":", StringComparison.Ordinal)),
        "Write the file with npm's option --omit-lockfile-registry-resolved.");

    [Fact]
    public void No_command_asks_the_public_registry_for_the_id_compat() =>
        Rule.Holds(Search(TextFiles(), ToolWithoutSource().IsMatch), "That id belongs to another author. Add --source, or use the public id compat-kafka.");

    [Fact]
    public void No_file_names_the_absolute_path_of_the_checkout()
    {
        Regex absolute = new($@"(?<![\w./)}}-]){Regex.Escape(Path.TrimEndingDirectorySeparator(Repository.Root))}/(src|tests|docs)/");

        Rule.Holds(Search(TextFiles(), absolute.IsMatch), "Write the path relative to the repository.");
    }

    [Fact]
    public void Nothing_calls_itself_unfinished()
    {
        Regex unfinished = new("NotImplemented" + "Exception|\\bTO" + "DO\\b|\\bFIX" + "ME\\b|\\bHA" + "CK\\b|\\bfor " + "now\\b|\\bsimpli" + "fied\\b");

        Rule.Holds(Search(TextFiles(), unfinished.IsMatch), "Finish it, or leave it out and do not advertise it.");
    }

    [Fact]
    public void Product_code_waits_only_on_a_time_provider() =>
        Rule.Holds(
            Search(Repository.FilesUnder("src", ".cs"), line => DelayWithoutTimeProvider().IsMatch(line) && !line.TrimStart().StartsWith("//", StringComparison.Ordinal)),
            "Use Task.Delay(delay, timeProvider, token).");

    [Fact]
    public void Tests_wait_for_conditions_and_are_not_switched_off() =>
        Rule.Holds(
            Search(Repository.FilesUnder("tests", ".cs").Where(path => !MeasuresTime(path) && path != "tests/architecture/TextTests.cs"), SleepOrSkip().IsMatch),
            "Wait for a condition; a test that cannot run here calls Assert.Skip with the reason.");

    /// <summary>These files run load for a given time, sample memory, or imitate a slow link, disk or application.</summary>
    private static bool MeasuresTime(string path) =>
        path.StartsWith("tests/load/", StringComparison.Ordinal) || path.StartsWith("tests/cluster/Chaos/", StringComparison.Ordinal)
        || path is "tests/benchmarks/CountMemory.cs" or "tests/checking/worker/Worker.cs";

    [Fact]
    public void Warnings_are_suppressed_only_with_a_reason()
    {
        List<string> offences = [];
        foreach (string path in Repository.FilesUnder("src", ".cs"))
        {
            string before = "";
            foreach ((int line, string text) in Repository.LinesOf(path))
            {
                if (text.Contains("#pragma warning disable", StringComparison.Ordinal) && !(before + text).Contains("//", StringComparison.Ordinal))
                {
                    offences.Add($"{path}:{line}: {text.Trim()}");
                }

                before = text;
            }
        }

        Rule.Holds(offences, "Say why in a comment on the same line or the one before.");
    }

    [Fact]
    public void Files_end_with_one_line_feed_and_hold_no_carriage_return()
    {
        List<string> offences = [];
        foreach (string path in TextFiles())
        {
            string text = File.ReadAllText(Repository.PathOf(path));
            if (text.Contains('\r') || (text.Length > 0 && (!text.EndsWith('\n') || text.EndsWith("\n\n", StringComparison.Ordinal))))
            {
                offences.Add(path);
            }
        }

        Rule.Holds(offences, "One line feed at the end, none doubled, no carriage return.");
    }

    private static IEnumerable<string> TextFiles() =>
        Repository.Files.Where(path => TextExtensions.Contains(Path.GetExtension(path)) || Path.GetFileName(path) is "Dockerfile" or "run" or ".gitignore" or ".dockerignore");

    private static List<string> Search(IEnumerable<string> paths, Func<string, bool> isOffence) =>
        [.. paths.SelectMany(path => Repository.LinesOf(path).Where(line => isOffence(line.Text)).Select(line => $"{path}:{line.Line}: {line.Text.Trim()}"))];

    [GeneratedRegex(@"(api\.nuget|deb\.debian|proxy\.golang|pypi)\.org|registry\.npmjs", RegexOptions.IgnoreCase)]
    private static partial Regex RegistryHost();

    [GeneratedRegex(@"(dotnet tool (install|update|exec)|dnx)( --global| -g)? compat(?![\w.-])(?!.*--source)")]
    private static partial Regex ToolWithoutSource();

    [GeneratedRegex(@"Thread\.Sleep|Task\.Delay\((?!(?:[^)]|\([^()]*\))*([tT]imeProvider|[tT]ime\b|[cC]lock))")]
    private static partial Regex DelayWithoutTimeProvider();

    [GeneratedRegex(@"Thread\.Sleep|\bSkip\s*=\s*""|Task\.Delay\((?![^)]*([tT]imeProvider|[tT]ime\b|[cC]lock|Infinite))")]
    private static partial Regex SleepOrSkip();
}
