using System.Globalization;
using Compat.Client.Producing;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Producing;

/// <summary>kafka-producer-perf-test.</summary>
internal static class ProducerPerfTool
{
    private const string TransactionalId = "transactional.id";

    public static Command Declare() => new(Dialect.Argparse, "Measures the throughput and latency of a producer.", RunAsync)
    {
        OnFailure = ToolException.ReportUncaught,
        Options =
        [
            Connection.BootstrapServer(),
            Option.Value("topic", "TOPIC", "the topic to write").Required(),
            Option.Value("num-records", "N", "the number of records").Long().Required(),
            Option.Value("throughput", "N", "the most records per second, or -1 for no limit").Required(),
            Option.Value("record-size", "BYTES", "send values of random capital letters").Integer().InGroup("payload", required: true),
            Option.Value("payload-file", "FILE", "send values that are picked at random from this file").InGroup("payload", required: true),
            Option.Flag("payload-monotonic", "send the values 0, 1, 2 and so on").InGroup("payload", required: true),
            Option.Value("payload-delimiter", "REGEX", "separates the values in --payload-file").Default(@"\n"),
            Option.Value("key-distribution", "KIND", "none, range for keys that count up and repeat, or random").Choices("none", "range", "random").Default("none"),
            Option.Value("record-key-range", "N", "keys are the numbers from 0 to N-1").Integer(),
            Option.Value("random-seed", "N", "the seed for random values and keys").Long().Default("0"),
            Option.Value("warmup-records", "N", "also print a summary without the first N records").Long().Default("0"),
            Option.Value("reporting-interval", "MS", "the time between progress lines").Long().Default("5000"),
            Option.Value("transactional-id", "ID", "send in transactions with this id"),
            Option.Value("transaction-duration-ms", "MS", "send in transactions, and commit each after this time; default with an id: 3000").Long(),
            Option.Flag("print-metrics", "print the producer's record metrics at the end"),
            Connection.CommandConfig(),
            Option.Values("command-property", "NAME=VALUE", "producer settings; they override --command-config"),
            Renamed(Option.Values("producer-props", "NAME=VALUE", "old name of --command-property"), "command-property"),
            OldConfig(),
        ],
    };

    /// <summary><c>--producer.config</c>.</summary>
    public static Option OldConfig() => Renamed(Option.Value("producer.config", "FILE", "old name of --command-config"), "command-config");

    private static Option Renamed(Option old, string replacement) => old.DeprecatedFor(
        replacement,
        $"Option --{old.Name} has been deprecated and will be removed in a future version. Use --{replacement} instead.",
        $"--{replacement} and --{old.Name} cannot be specified together.");

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        string rate = arguments.Text("throughput")!;
        double throughput = double.TryParse(rate, NumberStyles.Float, CultureInfo.InvariantCulture, out double number)
            ? number
            : throw new UsageException($"argument --throughput: could not convert '{rate}' to Double (For input string: \"{rate}\")");
        Check(arguments);
        var payloads = new PerfPayloads(run);
        Dictionary<string, string> properties = PropertiesOf(run);
        long? transactionMs = properties.ContainsKey(TransactionalId) ? arguments.Long("transaction-duration-ms") ?? 3000 : null;
        PerfReport report;
        await using (RecordSender sender = await RecordSender.CreateAsync(run, properties, arguments.Text("topic")!, allowsTransactions: true))
        {
            if (transactionMs is not null)
            {
                await sender.Producer.InitializeAsync(run.Interrupted);
            }

            report = new PerfReport(run, sender);
            await SendAsync(run, sender, payloads, report, new Throttle(throughput, run.Time), transactionMs);
        }

        report.PrintTotal();
        if (arguments.Has("print-metrics"))
        {
            report.PrintMetrics();
        }

        return report.Errors == 0 ? 0 : run.LenientExitCode;
    }

    private static async Task SendAsync(ToolRun run, RecordSender sender, PerfPayloads payloads, PerfReport report, Throttle throttle, long? transactionMs)
    {
        (long count, long warmup) = (run.Arguments.Long("num-records")!.Value, run.Arguments.Long("warmup-records")!.Value);
        if (warmup > 0)
        {
            run.Out.WriteLine($"Warmup first {warmup} records. Steady state results will print after the complete test summary.");
        }

        long? transactionStart = null;
        for (long index = 0; index < count; index++)
        {
            await throttle.WaitAsync(index, run.Interrupted);
            if (index == warmup && warmup > 0)
            {
                report.BeginSteadyState();
            }

            ProducerRecord record = payloads.Next(sender.Topic, index);
            long nowMs = report.NowMs;
            transactionStart ??= nowMs;
            await sender.SendAsync(record, report.CallbackFor(nowMs, record.Value!.Value.Length));
            if (transactionMs is not null && (nowMs - transactionStart >= transactionMs || index == count - 1))
            {
                await sender.Producer.CommitAsync(run.Interrupted);
                transactionStart = null;
            }
        }
    }

    private static void Check(ParsedArguments arguments)
    {
        string[] positive = ["num-records", "record-size", "transaction-duration-ms", "reporting-interval", "record-key-range"];
        bool hasKeys = arguments.Text("key-distribution") != "none";
        string? problem = Array.Find(positive, name => arguments.Long(name) <= 0) is { } wrong ? $"--{wrong} should be greater than zero."
            : arguments.Long("warmup-records") >= arguments.Long("num-records")
                ? "The value for --warmup-records must be strictly fewer than the number of records in the test, --num-records."
            : arguments.Count("bootstrap-server", "command-property", "command-config") == 0
                ? "At least one of --bootstrap-server, --command-property, --producer-props, --producer.config or --command-config must be specified."
            : hasKeys && !arguments.Has("record-key-range") ? "--record-key-range is required when --key-distribution is 'range' or 'random'."
            : !hasKeys && arguments.Has("record-key-range") ? "--key-distribution must be 'range' or 'random' when --record-key-range is specified."
            : null;
        if (problem is not null)
        {
            throw new UsageException(problem);
        }
    }

    private static Dictionary<string, string> PropertiesOf(ToolRun run)
    {
        if (run.Arguments.All("command-property").FirstOrDefault(text => !text.Contains('=', StringComparison.Ordinal)) is { } invalid)
        {
            throw new ToolException($"Invalid property: {invalid}");
        }

        Dictionary<string, string> properties = run.ClientProperties();
        properties.TryAdd("client.id", "perf-producer-client");
        if (run.Arguments.Text("transactional-id") is { } id)
        {
            properties[TransactionalId] = id;
        }
        else if (run.Arguments.Has("transaction-duration-ms"))
        {
            properties.TryAdd(TransactionalId, $"performance-producer-{Uuid.Create(run.Context.CreateRandom())}");
        }

        return properties;
    }
}
