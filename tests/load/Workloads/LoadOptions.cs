using System.Globalization;
using Compat.Text.Times;

namespace Compat.Load.Workloads;

/// <summary>The command line of the load test.</summary>
public sealed record LoadOptions
{
    /// <summary>Limits the ledger, which has an entry for each record of a scenario.</summary>
    private const int MaxRecords = 20_000_000;

    /// <summary>Limits the records of a scenario on in-process brokers, which keep them in memory.</summary>
    private const int MaxInProcessMiB = 1024;

    private static readonly string[] ReservedSettings = ["bootstrap.servers", "metadata.broker.list", "group.id", "transactional.id"];

    public static string Help { get; } = $"""
        Load tests of a Kafka broker or application with NBomber.

          --scenario NAME[,NAME]     scenarios to run, one after the other (default: all but application)
          --bootstrap-server LIST    HOST:PORT of the brokers (default: brokers in this process)
          --setting NAME=VALUE       a librdkafka setting for all clients; repeatable
          --input FILE               application: sample records with an id; the file's name is the topic
          --output TOPIC             application: the topic in which the ids appear
          --registry URL             application: encode the samples with the input topic's schema
          --rate N                   records a second (default: 200)
          --duration TIME            length of each scenario (default: 10s)
          --size BYTES               size of a record (default: 256)
          --timeout TIME             limit for each send, commit and wait (default: 30s)
          --max-p99 TIME             threshold: 99th percentile of the latency; milliseconds without a unit (default: see below)
          --max-failed PERCENT       threshold: failed steps (default: 0)
          --max-lag RECORDS          threshold: lag of consumer-group (default: 3 times the rate)
          --max-catch-up TIME        threshold: time for consumer-group to commit the rest after the run (default: 30s)
          --report-folder FOLDER     each run adds a subfolder (default: artifacts/nbomber)

        Scenarios:
        {string.Join('\n', LoadScenario.Selectable.Select(scenario => $"  {scenario.Name,-16} {scenario.Description} (p99 up to {scenario.MaxP99Ms} ms)"))}

        Exit codes: 0 passed, 1 threshold missed or check failed, 2 bad options, 3 brokers unavailable.
        """;

    /// <summary>The scenarios that the command line names. Empty selects all that can run on the target.</summary>
    public IReadOnlyList<LoadScenario> Scenarios { get; init; } = [];

    /// <summary>Null starts brokers in this process.</summary>
    public string? BootstrapServers { get; init; }

    public IReadOnlyList<KeyValuePair<string, string>> ClientSettings { get; init; } = [];

    public ApplicationSamples? Samples { get; init; }

    public string? OutputTopic { get; init; }

    /// <summary>Null sends the samples as they are written.</summary>
    public string? RegistryUrl { get; init; }

    /// <summary>Records a second.</summary>
    public int Rate { get; init; } = 200;

    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(10);

    public int RecordSize { get; init; } = 256;

    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Null uses the threshold of each scenario.</summary>
    public double? MaxP99Ms { get; init; }

    public double MaxFailedPercent { get; init; }

    /// <summary>Null allows the records of three seconds.</summary>
    public int? MaxLag { get; init; }

    public TimeSpan MaxCatchUp { get; init; } = TimeSpan.FromSeconds(30);

    public string ReportFolder { get; init; } = Path.Combine("artifacts", "nbomber");

    /// <summary>The records of a scenario with a fixed rate.</summary>
    public long PlannedRecords => Rate * (long)Duration.TotalSeconds;

    /// <exception cref="LoadException">An option is unknown or invalid.</exception>
    public static LoadOptions Parse(IReadOnlyList<string> args)
    {
        var options = new LoadOptions();
        for (int i = 0; i < args.Count; i += 2)
        {
            string name = args[i];
            string? next = i + 1 < args.Count ? args[i + 1] : null;
            options = name switch
            {
                "--scenario" => options with { Scenarios = [.. options.Scenarios.Union(Text().Split(',').Select(FindScenario))] },
                "--bootstrap-server" => options with { BootstrapServers = Text() },
                "--setting" => options with { ClientSettings = [.. options.ClientSettings, ParseSetting(Text())] },
                "--input" => options with { Samples = new ApplicationSamples(Text()) },
                "--output" => options with { OutputTopic = Text() },
                "--registry" => options with { RegistryUrl = Text() },
                "--rate" => options with { Rate = Integer(1, 100_000) },

                // A ramp sends nothing in its first second.
                "--duration" => options with { Duration = Seconds(2, 86_400) },
                "--size" => options with { RecordSize = Integer(sizeof(int), 900_000) },

                // NBomber waits 60 seconds for the steps that are running at the end of a scenario.
                "--timeout" => options with { Timeout = Seconds(1, 60) },
                "--max-p99" => options with { MaxP99Ms = Milliseconds(600_000) },
                "--max-failed" => options with { MaxFailedPercent = Number(0, 100) },
                "--max-lag" => options with { MaxLag = Integer(0, MaxRecords) },
                "--max-catch-up" => options with { MaxCatchUp = Seconds(0, 3_600) },
                "--report-folder" => options with { ReportFolder = Text() },
                _ => throw Invalid($"Unknown option '{name}'. --help lists the options."),
            };

            string Text() => string.IsNullOrWhiteSpace(next) || next.StartsWith("--", StringComparison.Ordinal) ? throw Invalid($"{name} needs a value.") : next;

            int Integer(int min, int max) => int.TryParse(Text(), CultureInfo.InvariantCulture, out int value) && value >= min && value <= max
                ? value
                : throw Invalid($"{name} needs an integer from {min} to {max}, but got '{next}'.");

            TimeSpan Seconds(int min, int max) => DurationText.ParseSeconds(Text()) is { } value && value >= min && value <= max
                ? TimeSpan.FromMilliseconds(Math.Round(value * 1000))
                : throw Invalid($"{name} needs a time from {min}s to {max}s, such as 30s or 1m, but got '{next}'.");

            double Milliseconds(int max) => ParseMilliseconds(Text()) is { } value && value >= 0 && value <= max
                ? value
                : throw Invalid($"{name} needs a number of milliseconds from 0 to {max}, or a time such as 2s, but got '{next}'.");

            double Number(int min, int max) => double.TryParse(Text(), NumberStyles.Float, CultureInfo.InvariantCulture, out double value) && value >= min && value <= max
                ? value
                : throw Invalid($"{name} needs a number from {min} to {max}, but got '{next}'.");
        }

        options.Validate();
        return options;
    }

    /// <summary>A number without a unit is milliseconds. Rounding removes the error of the conversion from seconds.</summary>
    private static double? ParseMilliseconds(string text)
    {
        if (double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number))
        {
            return number;
        }

        return DurationText.ParseSeconds(text) is { } seconds ? Math.Round(seconds * 1000, 6) : null;
    }

    private void Validate()
    {
        if (BootstrapServers is not null && Scenarios.FirstOrDefault(scenario => scenario.NeedsInProcessCluster) is { } scenario)
        {
            throw Invalid($"{scenario.Name} needs the in-process cluster, because it controls the brokers. Run it without --bootstrap-server.");
        }

        bool loadsApplication = Scenarios.Contains(LoadScenario.Application);
        if (loadsApplication && (BootstrapServers is null || Samples is null || OutputTopic is null))
        {
            throw Invalid("application needs --bootstrap-server, --input and --output, and your application must be running.");
        }

        if (!loadsApplication && (Samples is not null || OutputTopic is not null))
        {
            throw Invalid("--input and --output need --scenario application.");
        }

        if (!loadsApplication && RegistryUrl is not null)
        {
            throw Invalid("--registry needs --scenario application.");
        }

        if (RegistryUrl is null && Samples?.EncodedLine is { } line)
        {
            throw Invalid($"--input, line {line}: Without --registry, the scenario sends only JSON and text.");
        }

        if (Duration.Ticks % TimeSpan.TicksPerSecond != 0)
        {
            throw Invalid("--duration needs whole seconds, because the load is planned for each second.");
        }

        if (PlannedRecords > MaxRecords)
        {
            throw Invalid($"A scenario can send {MaxRecords} records, not {PlannedRecords}. Lower --rate or --duration.");
        }

        if (BootstrapServers is null && PlannedRecords * RecordSize > MaxInProcessMiB * 1024L * 1024)
        {
            throw Invalid($"In-process brokers keep at most {MaxInProcessMiB} MiB of records. Lower --rate, --duration or --size, or use --bootstrap-server.");
        }
    }

    private static LoadScenario FindScenario(string name) =>
        LoadScenario.Selectable.FirstOrDefault(scenario => scenario.Name == name)
        ?? throw Invalid($"Unknown scenario '{name}'. The scenarios are {string.Join(", ", LoadScenario.Selectable.Select(scenario => scenario.Name))}.");

    private static KeyValuePair<string, string> ParseSetting(string text) => text.Split('=', 2) switch
    {
        [var name, _] when ReservedSettings.Contains(name) =>
            throw Invalid($"--setting cannot set {name}. The scenarios choose their own ids, and --bootstrap-server selects the brokers."),
        [{ Length: > 0 } name, var value] => new(name, value),
        _ => throw Invalid("--setting needs NAME=VALUE, for example linger.ms=0."),
    };

    private static LoadException Invalid(string message) => new(ExitCode.BadOptions, message);
}
