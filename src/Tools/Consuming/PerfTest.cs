using Compat.Tools.Framework;

namespace Compat.Tools.Consuming;

/// <summary>What a consumer has read up to a moment, which is in milliseconds since 1970.</summary>
internal sealed record Progress(long At, long Records = 0, long Bytes = 0)
{
    public double Megabytes => Bytes / (1024.0 * 1024);
}

/// <summary>The options, settings and output that the two consumer benchmarks share.</summary>
internal sealed class PerfTest
{
    private readonly ToolRun _run;
    private readonly string _dateFormat;

    public PerfTest(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        _run = run;
        Wanted = arguments.Long("num-records") ?? throw new UsageException(OneCount);
        (TimeoutMs, IntervalMs, _dateFormat) = (arguments.Long("timeout")!.Value, arguments.Long("reporting-interval")!.Value, arguments.Text("date-format")!);
        _ = (arguments.Int("socket-buffer-size"), Date(0));
        if (IntervalMs <= 0)
        {
            throw new ToolException("Reporting interval must be greater than 0.");
        }
    }

    public long Wanted { get; }

    public long TimeoutMs { get; }

    public long IntervalMs { get; }

    public long Now => _run.Time.GetUtcNow().ToUnixTimeMilliseconds();

    private static string OneCount => "Exactly one of the following arguments is required: [messages], [num-records]";

    public static Option[] Options() =>
    [
        Connection.BootstrapServer().Required(),
        Connection.CommandConfig(),
        Connection.CommandProperty(),
        Option.Value("num-records", "N", "stop after at least this many records"),
        Option.OptionalValue("timeout", "MS", "stop if no record arrives for this long").Default("10000"),
        Option.Value("fetch-size", "BYTES", "the most bytes of a partition in one response").Default("1048576"),
        Option.Value("socket-buffer-size", "BYTES", "has no effect; the operating system sizes the buffer"),
        Option.Flag("show-detailed-stats", "print a line for each reporting interval"),
        Option.Value("reporting-interval", "MS", "the length of an interval").Default("5000"),
        Option.Value("date-format", "PATTERN", "a pattern of Java's SimpleDateFormat").Default("yyyy-MM-dd HH:mm:ss:SSS"),
        Option.Flag("hide-header", "leave out the names of the columns"),
        Option.Flag("print-metrics", "print the consumer's counters at the end"),
        Option.Value("messages", "N", "old name of --num-records").DeprecatedFor("num-records", "Warning: --messages is deprecated. Use --num-records instead.", OneCount),
        Option.Value("consumer.config", "FILE", "old name of --command-config")
            .DeprecatedFor("command-config", "Warning: --consumer.config is deprecated. Use --command-config instead."),
        Connection.BrokerList(),
    ];

    public static string Decimal(double number) => JavaText.Fixed(number, 4);

    /// <summary>An amount per second. A run can be faster than the clock's resolution.</summary>
    public static string Rate(double amount, long milliseconds) => Decimal(1000 * amount / Math.Max(milliseconds, 1));

    public string Date(long time) => JavaDateFormat.Format(_dateFormat, DateTimeOffset.FromUnixTimeMilliseconds(time).ToOffset(_run.Time.GetLocalNow().Offset));

    public Dictionary<string, string> Properties(string group, string clientId)
    {
        Dictionary<string, string> properties = _run.ClientProperties();
        (properties["group.id"], properties["max.partition.fetch.bytes"]) = (group, $"{_run.Arguments.Int("fetch-size")}");
        properties.TryAdd("client.id", clientId);
        return properties;
    }

    public void PrintHeader(string header) => _run.Out.Print(_run.Arguments.Has("hide-header") ? "" : $"{header}\n");

    /// <summary>Warns if records are missing, and returns the exit code.</summary>
    public int CheckCount(long records)
    {
        if (records >= Wanted)
        {
            return 0;
        }

        _run.Out.WriteLine(
            $"WARNING: Exiting before consuming the expected number of records: timeout ({TimeoutMs} ms) exceeded. You can use the --timeout option to increase the timeout.");
        return _run.LenientExitCode;
    }

    /// <summary>Prints those of the Java client's metrics that have a counterpart here.</summary>
    public void PrintMetrics(string group, string clientId, Progress start, Progress end)
    {
        if (!_run.Arguments.Has("print-metrics"))
        {
            return;
        }

        double seconds = Math.Max(end.At - start.At, 1) / 1000.0;
        Dictionary<string, string> metrics = new()
        {
            ["app-info:start-time-ms"] = $"{start.At}",
            ["app-info:version"] = Command.KafkaVersion,
            [$"{group}:bytes-consumed-rate"] = JavaText.Fixed(end.Bytes / seconds, 3),
            [$"{group}:bytes-consumed-total"] = JavaText.Fixed(end.Bytes, 3),
            [$"{group}:records-consumed-rate"] = JavaText.Fixed(end.Records / seconds, 3),
            [$"{group}:records-consumed-total"] = JavaText.Fixed(end.Records, 3),
        };
        _run.PrintMetrics(clientId, metrics);
    }
}
