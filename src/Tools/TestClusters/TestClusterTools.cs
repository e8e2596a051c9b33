using System.Globalization;
using Compat.Tools.Framework;

namespace Compat.Tools.TestClusters;

/// <summary>compat run and compat test-server.</summary>
internal static class TestClusterTools
{
    private const int MostBrokers = 32;
    private const int MostClusters = 10_000;

    public static Command DeclareRun() => new(
        Dialect.Jopt,
        "Runs a command with a temporary cluster, and returns its exit code.\n"
            + "The command gets KAFKA_BOOTSTRAP_SERVERS, KAFKA_BROKERS, SPRING_KAFKA_BOOTSTRAP_SERVERS and SCHEMA_REGISTRY_URL.\n"
            + "Example: compat run --brokers 3 -- npm test",
        run => Host(run, ParseRun(run.Arguments)))
    {
        Words = "-- COMMAND [ARGUMENT...]",
        StopsAtFirstWord = true,
        HelpExitCode = 0,
        Version = null,
        Options =
        [
            Option.Value("brokers", "N", "the number of brokers; default: 1"),
            Option.Value("port", "PORT", "the first broker's port; default: a free one"),
            Option.Value("from", "PATH", "load topics (.yaml), records (.jsonl) or a saved state from a file or folder").Repeated(),
            Option.Value("override", "NAME=VALUE", "a broker setting").Repeated(),
            Option.Value("env", "NAME=VALUE", "a variable; {bootstrap}, {host}, {port}, {registry} and {console} are replaced").Repeated(),
        ],
    };

    public static Command DeclareTestServer() => new(
        Dialect.Jopt,
        "Hosts clusters for the test packages of other languages.\n"
            + "It prints the address and the token of its HTTP API as JSON, and exits when its standard input closes.",
        run => Host(run, ParseTestServer(run.Arguments)))
    {
        HelpExitCode = 0,
        Version = null,
        RunsWithoutArguments = true,
        Options = [Option.Value("max-clusters", "N", $"how many may exist at once; default: {TestClusterArguments.DefaultMaxClusters}")],
    };

    private static Task<int> Host(ToolRun run, TestClusterArguments arguments)
    {
        Action<TestClusterArguments> host = run.Context.HostTestClusters ?? throw new ToolException("Clusters need the program compat.");
        host(arguments);
        return Task.FromResult(0);
    }

    private static RunArguments ParseRun(ParsedArguments arguments)
    {
        UsageException.ThrowIf(arguments.Words is [] or ["", ..], "run needs a command, as in: compat run -- npm test");
        UsageException.ThrowIf(arguments.All("from").Contains(""), "--from needs a value");
        Dictionary<string, string> settings = [];
        foreach (string assignment in arguments.All("override"))
        {
            if (assignment.Split('=', 2) is not [{ Length: > 0 } name, var value])
            {
                throw new UsageException($"--override takes NAME=VALUE and not {assignment}");
            }

            settings[name.Trim()] = value;
        }

        int brokers = ParseNumber(arguments, "brokers", 1, MostBrokers) ?? 1;
        int? port = ParseNumber(arguments, "port", 0, ushort.MaxValue);
        return new RunArguments(arguments.Words, brokers, port, arguments.All("from"), settings, arguments.All("env"));
    }

    private static TestServerArguments ParseTestServer(ParsedArguments arguments)
    {
        UsageException.ThrowIf(arguments.Words.Count > 0, "test-server takes only options");
        return new TestServerArguments
        {
            MaxClusters = ParseNumber(arguments, "max-clusters", 1, MostClusters) ?? TestClusterArguments.DefaultMaxClusters,
        };
    }

    private static int? ParseNumber(ParsedArguments arguments, string option, int least, int most)
    {
        if (arguments.Text(option) is not { } text)
        {
            return null;
        }

        bool isNumber = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number);
        bool isValid = isNumber && number >= least && number <= most;
        UsageException.ThrowIf(!isValid, $"--{option} is a number from {least} to {most} and not {text}");
        return number;
    }
}
