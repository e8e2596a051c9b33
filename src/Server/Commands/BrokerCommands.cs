using Compat.Tools.Framework;

namespace Compat.Server.Commands;

/// <summary>The declarations of the broker and of <c>compat status</c>, which <see cref="CommandLine"/> reads.</summary>
internal static class BrokerCommands
{
    public const string Status = "status";
    public const string Servers = "bootstrap-server";

    /// <param name="description">The text between the usage and the options, which only the help needs.</param>
    public static Command DeclareBroker(string description = "") => new(Dialect.Broker, description)
    {
        Options = [.. ClusterOptions.Location(), .. ClusterOptions.Security(), .. OtherOptions()],
        StopsAtFirstWord = true,
    };

    // A health check may repeat the broker's whole command line.
    public static Command DeclareStatus() => new(
        Dialect.Broker,
        "Says whether a broker is ready, and exits with 0 or 1.\nIt finds the broker by its address, or by the broker's own options and environment.")
    {
        Options =
        [
            Option.Value(Servers, "HOST:PORT", "brokers without TLS or SASL, separated by commas; a port is enough").Short('b'),
            .. ClusterOptions.Selection(),
            .. ClusterOptions.Security(),
            .. OtherOptions().Select(option => option.Unlisted()),
        ],
    };

    private static Option[] OtherOptions() =>
    [
        Option.Value("cluster-secret-file", "FILE", "for --secure: the secret that all nodes share; COMPAT_CLUSTER_SECRET takes the same text"),
        Option.Value("certificates", "DIRECTORY", "for --secure: use its tls.crt, tls.key and ca.crt instead of generated certificates"),
        ClusterOptions.From(),
        Option.Flag("dry-run", "check the files of --from, print what would be loaded, and exit"),
        ClusterOptions.NoFlush(),
        ClusterOptions.Durable(),
        Option.Flag("health", "exit with 0 if the broker with these options is ready, and with 1 if not"),
        Option.Flag("version", "print the version"),
    ];
}
