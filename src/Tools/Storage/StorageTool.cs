using Compat.Platform.Files;
using Compat.Tools.Features;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Storage;

/// <summary>kafka-storage.</summary>
internal static class StorageTool
{
    public static Command Declare() => new(Dialect.Argparse, "Formats and inspects the data directories of a node.")
    {
        HelpExitCode = 0,
        OnFailure = ReportFailure,
        Subcommands =
        [
            new("info", "Prints which directories are formatted, and for which cluster.", run => Task.FromResult(StorageInfo.Print(run, SettingsOf(run), StorageOf(run))))
            {
                Options = [Config(), Option.Output()],
            },
            new("format", "Prepares the directories for a cluster. Compat also starts without this step.", Format)
            {
                Options =
                [
                    Config(),
                    Option.Value("cluster-id", "ID", "the id of the cluster, which random-uuid creates").Short('t').Required(),
                    Option.Value("add-scram", "USER", "a first user, as in 'SCRAM-SHA-256=[name=ann,password=secret]'; also iterations, salt and saltedpassword").Short('S').Repeated(),
                    Option.Flag("ignore-formatted", "skip directories that are already formatted").Short('g'),
                    Release(),
                    Feature(),
                    Option.Flag("standalone", "start a dynamic quorum with this node as its only voter").Short('s').InGroup("quorum"),
                    Option.Flag("no-initial-controllers", "this node joins a dynamic quorum that exists").Short('N').InGroup("quorum"),
                    Option.Value("initial-controllers", "LIST", "start a dynamic quorum of ID@HOST:PORT:DIRECTORY-ID, separated by commas").Short('I').InGroup("quorum"),
                ],
            },
            new("version-mapping", "Prints the feature levels of a release.", PrintVersionMapping)
            {
                Options = [Release(), Option.Output()],
            },
            new("feature-dependencies", "Prints what feature levels depend on.", run => Print(run, run.Arguments.All("feature").SelectMany(FeatureVersions.Dependencies)))
            {
                Options = [Feature().Required()],
            },
            new("random-uuid", "Prints a new id for a cluster or a directory.", run => Print(run, [Uuid.Create(run.Context.CreateRandom()).ToString()])),
        ],
    };

    private static Option Config() => Option.Value("config", "FILE", "the node's server.properties; KAFKA_* variables apply as they do for the broker").Short('c').Required();

    private static Option Release() => Option.Value("release-version", "RELEASE", "a Kafka release such as 4.0 or 4.0-IV3; default: the latest").Short('r');

    private static Option Feature() => Option.Value("feature", "NAME=LEVEL", "a feature and its level").Short('f').Repeated();

    private static int ReportFailure(ToolRun run, ToolException error) =>
        run.Fail(error.JavaClass == ToolException.Config ? error.Message : ToolException.Uncaught(error));

    private static Task<int> Format(ToolRun run)
    {
        new StorageFormatter(run, SettingsOf(run), StorageOf(run)).Format();
        return Task.FromResult(0);
    }

    private static Task<int> PrintVersionMapping(ToolRun run)
    {
        foreach (string line in FeatureVersions.VersionMapping(run.Arguments.Text("release-version")))
        {
            (string feature, short level) = FeatureVersions.ParseFeature(line.Split(' ')[0]);
            run.Print(line, new() { ["feature"] = feature, ["level"] = level });
        }

        return Task.FromResult(0);
    }

    private static Task<int> Print(ToolRun run, IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            run.Out.WriteLine(line);
        }

        return Task.FromResult(0);
    }

    private static NodeSettings SettingsOf(ToolRun run)
    {
        string file = run.Arguments.Text("config")!;
        return run.Context.ReadNodeSettings!(file, run.Files.ReadPropertiesText(file));
    }

    private static IStorage StorageOf(ToolRun run) => run.Context.CreateStorage!();
}
