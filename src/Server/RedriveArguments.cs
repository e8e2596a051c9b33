using System.Globalization;
using Compat.Brokers.Configuration.Sources;
using Compat.Brokers.Platform;
using Compat.Platform;
using Compat.Tools.Redrive;

namespace Compat.Server;

/// <summary>The arguments behind <c>compat redrive</c>.</summary>
internal static class RedriveArguments
{
    /// <summary>The word that begins them.</summary>
    public const string Command = "redrive";

    /// <summary>What --help prints behind it.</summary>
    public const string Help = """
        compat redrive TOPIC: sends the dead letters of share groups in TOPIC back to where they came from, each once

          --bootstrap-server HOST:PORT  a broker of the cluster, or several with commas between them; localhost:9092 if it is not given
          --command-config FILE         Kafka's client settings for TLS and logins
          --dry-run                     list the dead letters and send nothing
          --source TOPIC                only what came from this topic
          --partition N                 only what came from this partition of it
          --offsets FIRST-LAST          only what had these offsets there
          --group GROUP                 only what this share group gave up
          --reason TEXT                 only where the reason contains TEXT, such as "rejected"
          --since TIME, --before TIME   only dead letters with timestamps from the one time on and before the other, such as 2026-05-01T12:00Z
          --limit N                     at most N
        """;

    /// <summary>Reads them; null if they ask for help.</summary>
    /// <exception cref="FormatException">The message says which is wrong.</exception>
    public static RedriveOptions? Parse(IReadOnlyList<string> arguments)
    {
        var options = new RedriveOptions { Topic = "" };
        for (int i = 0; i < arguments.Count; i++)
        {
            (string name, string? value) = CommandLine.Split(arguments[i]);
            switch (name)
            {
                case "--help" or "-h" when value is null:
                    return null;
                case "--dry-run" when value is null:
                    options = options with { IsDryRun = true };
                    break;
                case "--bootstrap-server" or "--command-config" or "--source" or "--partition" or "--offsets" or "--group" or "--reason" or "--since" or "--before" or "--limit":
                    options = With(options, name, value ?? CommandLine.Next(arguments, ref i));
                    break;
                case not "" when name[0] != '-' && value is null && options.Topic.Length == 0:
                    options = options with { Topic = name };
                    break;
                default:
                    throw new FormatException($"{arguments[i]} is not an argument of {Command}; {Command} --help lists them");
            }
        }

        return options.Topic.Length > 0 ? options : throw new FormatException($"{Command} needs the name of a dead-letter topic");
    }

    private static RedriveOptions With(RedriveOptions options, string name, string value) => name switch
    {
        "--bootstrap-server" => options with { BootstrapServers = [.. value.Split(',').Select(ParseServer)] },
        "--command-config" => options with
        {
            ClientSettings = PropertiesText.Parse(SavedText.Decode(HostMachine.ReadConfigFile(value)), value).ToDictionary(setting => setting.Name, setting => setting.Value),
        },
        "--source" => options with { SourceTopic = value },
        "--partition" => options with { SourcePartition = (int)ParseNumber(name, value, int.MaxValue) },
        "--offsets" => value.Split('-') switch
        {
            [var only] => options with { FirstOffset = ParseNumber(name, only), LastOffset = ParseNumber(name, only) },
            [var first, var last] => options with { FirstOffset = ParseNumber(name, first), LastOffset = ParseNumber(name, last) },
            _ => throw new FormatException($"{name} is in the form FIRST-LAST and not {value}"),
        },
        "--group" => options with { Group = value },
        "--reason" => options with { Reason = value },
        "--since" => options with { SinceMs = ParseTime(name, value) },
        "--before" => options with { BeforeMs = ParseTime(name, value) },
        _ => options with { Limit = ParseNumber(name, value) },
    };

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
        DateTimeOffset.TryParse(value, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time)
            ? time.ToUnixTimeMilliseconds()
            : throw new FormatException($"{name} takes a time such as 2026-05-01T12:00Z and not {value}");
}
