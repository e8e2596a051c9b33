namespace Compat.Tools.Framework;

/// <summary>The options that describe a cluster. A command lists those that it obeys, and <see cref="ClusterArguments"/> reads them.</summary>
public static class ClusterOptions
{
    /// <summary>The largest value of <c>--brokers</c>.</summary>
    public const int MaxBrokers = 32;

    /// <summary><c>--port</c>, with the command's default in words.</summary>
    public static Option Port(string byDefault) => Option.Value("port", "PORT", $"the first broker's port; default: {byDefault}");

    /// <summary><c>--brokers</c>.</summary>
    public static Option Brokers() => Option.Value("brokers", "N", $"the number of brokers, from 1 to {MaxBrokers}");

    /// <summary><c>--config</c>.</summary>
    public static Option Config() => Option.Value("config", "FILE", "broker settings in the form of server.properties");

    /// <summary><c>--override</c>.</summary>
    public static Option Override() => Option.Value("override", "NAME=VALUE", "a broker setting, which wins over other sources").Repeated();

    /// <summary><c>--from</c>.</summary>
    public static Option From() => Option.Value(
        "from",
        "PATH",
        "start with a file or folder of topics and users (.yaml), records (.jsonl, .json, .csv), schemas (.avsc, .proto, .schema.json) "
            + "or saved state (.tar.zst)").Repeated();

    /// <summary><c>--ephemeral</c>.</summary>
    public static Option Ephemeral() => Option.Flag("ephemeral", "the data is in a temporary directory, which the broker removes at exit");

    /// <summary><c>--durable</c>.</summary>
    public static Option Durable() => Option.Flag("durable", "flush before each acknowledgement, the default, even if a file or variable turns that off");

    /// <summary><c>--no-flush</c>.</summary>
    public static Option NoFlush() => Option.Flag("no-flush", "acknowledge without a flush, as Kafka does; a power failure can lose records");

    /// <summary><c>--secure</c> and its users.</summary>
    public static Option[] Security() =>
    [
        Option.Flag("secure", "TLS with generated certificates, and a login for only the given users"),
        Option.Value("user", "NAME:PASSWORD", "a user for --secure; may show in the process list").Repeated(),
        Option.Value("users-file", "FILE", "one NAME:PASSWORD on each line; - is standard input, and COMPAT_USERS takes the same text").Repeated(),
        Option.Flag("aws-iam", "--secure also accepts Amazon MSK's IAM logins; a user is KEYID:SECRET"),
    ];

    /// <summary>The options that decide where a broker of this machine listens and keeps its data.</summary>
    public static Option[] Location() => LocationWith(Ephemeral());

    /// <summary>The options of <see cref="Location"/>, for a command that finds the broker which was started with them.</summary>
    public static Option[] Selection() => LocationWith(Option.Flag("ephemeral", "select a broker that runs with --ephemeral"));

    private static Option[] LocationWith(Option ephemeral) => [Port("9092"), Brokers(), Config(), Override(), ephemeral];
}
