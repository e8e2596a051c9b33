using System.CommandLine;
using System.Globalization;
using Compat.Brokers.Configuration.Sources;
using Compat.Brokers.Hosting;
using Compat.Client.Cluster;
using Compat.Operations.Redrive;
using Compat.Platform.Processes;
using Compat.Text;
using Compat.Text.Times;
using Compat.Tools.Redrive;

namespace Compat.Server;

/// <summary>The command line of <c>compat redrive</c>.</summary>
internal static class RedriveArguments
{
    public const string Description = "Sends the dead letters of share groups back to their topics, each once.";

    /// <summary>Runs the subcommand and returns whether it succeeded.</summary>
    /// <exception cref="FormatException">An argument is wrong.</exception>
    public static async Task<bool> RunAsync(IReadOnlyList<string> arguments, TextWriter output) =>
        Parse(arguments, output) is not { } options || await RedriveCommand.RunAsync(options, Broker.Version, output, HostMachine.Time);

    private static RedriveOptions? Parse(IReadOnlyList<string> arguments, TextWriter output)
    {
        var topic = new Argument<string>("TOPIC") { Description = "the dead-letter topic", Arity = ArgumentArity.ZeroOrOne };
        var command = new Command("redrive", Description) { topic };
        Option<string[]> servers = command.AddValue("--bootstrap-server", "HOST:PORT", "a broker of the cluster, or several separated by commas; localhost:9092 by default");
        servers.Aliases.Add("-b");
        Option<string[]> config = command.AddValue("--command-config", "FILE", "Kafka's client settings for TLS and logins");
        Option<bool> dryRun = command.AddFlag("--dry-run", "list the dead letters and send nothing");
        Option<string[]> source = command.AddValue("--source", "TOPIC", "only records from this topic");
        Option<string[]> partition = command.AddValue("--partition", "N", "only records from this partition of it");
        Option<string[]> offsets = command.AddValue("--offsets", "FIRST-LAST", "only records that had these offsets there");
        Option<string[]> group = command.AddValue("--group", "GROUP", "only dead letters of this share group");
        Option<string[]> reason = command.AddValue("--reason", "TEXT", "only dead letters whose reason contains TEXT, such as \"rejected\"");
        Option<string[]> since = command.AddValue("--since", "TIME", "only dead letters with this timestamp or a later one, such as 2026-05-01T12:00Z");
        Option<string[]> before = command.AddValue("--before", "TIME", "only dead letters with an earlier timestamp");
        Option<string[]> limit = command.AddValue("--limit", "N", "at most N");
        if (Arguments.Parse(command, arguments, output, unknown => Suggestions.DescribeUnknown(unknown, command)) is not { } result)
        {
            return null;
        }

        long[] range = ParseRange(offsets.Name, result.Last(offsets));
        return new RedriveOptions
        {
            Topic = result.GetValue(topic) is { Length: > 0 } name ? name : throw new FormatException("redrive needs the name of a dead-letter topic"),
            BootstrapServers = Array.ConvertAll(ClientSettings.WithDefaultHost(result.Last(servers) ?? "localhost:9092").Split(','), ParseServer),
            ClientSettings = result.Last(config) is { } file ? ReadSettings(file) : [],
            IsDryRun = result.GetValue(dryRun),
            SourceTopic = result.Last(source),
            SourcePartition = result.Last(partition) is { } index ? (int)ParseNumber(partition.Name, index, int.MaxValue) : null,
            FirstOffset = range[0],
            LastOffset = range[^1],
            Group = result.Last(group),
            Reason = result.Last(reason),
            SinceMs = result.Last(since) is { } from ? ParseTime(since.Name, from) : long.MinValue,
            BeforeMs = result.Last(before) is { } until ? ParseTime(before.Name, until) : long.MaxValue,
            Limit = result.Last(limit) is { } count ? ParseNumber(limit.Name, count) : long.MaxValue,
        };
    }

    private static long[] ParseRange(string name, string? text)
    {
        if (text is null)
        {
            return [0, long.MaxValue];
        }

        long[] ends = Array.ConvertAll(text.Split('-'), end => ParseNumber(name, end));
        if (ends.Length > 2 || ends[0] > ends[^1])
        {
            throw new FormatException($"{name} is in the form FIRST-LAST and not {text}");
        }

        return ends;
    }

    private static Dictionary<string, string> ReadSettings(string file)
    {
        Dictionary<string, string> settings = [];
        foreach (ConfigAssignment setting in PropertiesText.Parse(SavedText.Decode(HostMachine.ReadFile("--command-config", file)), file))
        {
            settings[setting.Name] = setting.Value;
        }

        return Tools.Framework.ClientEnvironment.Apply(settings, new Tools.Framework.ToolFiles(), Environment.GetEnvironmentVariable);
    }

    private static (string Host, int Port) ParseServer(string value)
    {
        int colon = value.LastIndexOf(':');
        return colon > 0 && ushort.TryParse(value.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) && port > 0
            ? (value[..colon].Trim('[', ']'), port)
            : throw new FormatException($"--bootstrap-server is in the form HOST:PORT and not {value}");
    }

    private static long ParseNumber(string name, string value, long max = long.MaxValue) =>
        long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out long number) && number <= max
            ? number
            : throw new FormatException($"{name} takes a number and not {value}");

    private static long ParseTime(string name, string value) =>
        TimeBound.Parse(value) ?? throw new FormatException($"{name} takes a time such as 2026-05-01T12:00Z and not {value}");
}
