using System.Globalization;
using Compat.Operations.Repeating;
using Compat.Tools.Framework;

namespace Compat.Tools.Producing;

/// <summary>The options that make <c>compat send</c> a source of load. Times are in seconds.</summary>
internal sealed record LoadPlan
{
    private const double DefaultCatchUp = 30;
    private const double MinRate = 0.001;
    private const double MaxRate = 1e9;

    private static readonly TimeSpan LongestTime = TimeSpan.FromDays(30);

    public double? Rate { get; init; }

    public long? Count { get; init; }

    public double? Duration { get; init; }

    public int? Keys { get; init; }

    public string? Group { get; init; }

    public IReadOnlyList<string> Outputs { get; init; } = [];

    public double? MaxP99 { get; init; }

    /// <summary>The percentage of inputs that need no output.</summary>
    public double? MaxMissing { get; init; }

    public double? MaxCatchUp { get; init; }

    public bool FailsOnGrowth { get; init; }

    /// <summary>A given limit states which backlog the user accepts, so growing lag alone is then no failure.</summary>
    public bool AcceptsGrowth => MaxCatchUp is not null && !FailsOnGrowth;

    public bool HasOutputs => Outputs.Count > 0;

    public double CatchUpLimit => MaxCatchUp ?? DefaultCatchUp;

    public bool Repeats => Count is not null || Duration is not null;

    /// <summary>The records to send; null if the input or the sender's speed decides.</summary>
    public long? PlannedRecords => Rate * Duration is { } paced
        ? Math.Min(Count ?? long.MaxValue, (long)Math.Ceiling((decimal)paced))
        : Count;

    public static Option[] Declare() =>
    [
        Option.Value("rate", "N", "send N records a second, such as 500 or 0.5"),
        Option.Value("count", "N", "repeat the records until N are sent, with new values for {id}, {uuid}, {number}, {key}, {now:ms} and {now:iso}"),
        Option.Value("duration", "TIME", "the same for a time, such as 30s or 5m"),
        Option.Value("keys", "N", $"{{key}} counts from 1 to N; by default {SampleCycle.DefaultKeys}"),
        Option.Value("wait-for-output", "TOPIC", "report how late each record's id appears in one of these topics, and fail if it does not").Repeated(),
        Option.Value("max-p99", "TIME", "fail if more than 1 % of the outputs take longer, such as 200ms"),
        Option.Value("max-missing", "PERCENT", "accept this share of records without an output; by default 0"),
        Option.Value("wait-for-group", "GROUP", "report how fast this running group commits the records, and fail if it falls behind"),
        Option.Value("max-catch-up", "TIME", $"wait so long for outputs and commits after the last record; by default {DefaultCatchUp}s, and the group's lag must not grow at --rate"),
        Option.Flag("fail-on-growth", "fail if the group's lag grows, even with --max-catch-up"),
    ];

    /// <summary>Null if the command has none of the options.</summary>
    public static LoadPlan? Read(ParsedArguments arguments)
    {
        var plan = new LoadPlan
        {
            Rate = ReadRate(arguments),
            Count = arguments.Long("count"),
            Duration = TimeOptions.SecondsOf(arguments, "duration", LongestTime),
            Keys = arguments.Int("keys", 1, int.MaxValue),
            Group = arguments.Text("wait-for-group"),
            MaxCatchUp = TimeOptions.SecondsOf(arguments, "max-catch-up", LongestTime),
            FailsOnGrowth = arguments.Has("fail-on-growth"),
            Outputs = [.. arguments.All("wait-for-output").Distinct()],
            MaxP99 = ReadMaxP99(arguments),
            MaxMissing = ReadMaxMissing(arguments),
        };
        if (plan.Count < 1)
        {
            throw UsageException.BadValue("count", "1 or more", $"{plan.Count}");
        }

        UsageException.ThrowIf(plan.Group is "", "--wait-for-group needs the id of a consumer group.");
        UsageException.ThrowIf(plan is { Keys: not null, Repeats: false }, "--keys needs --count or --duration.");
        UsageException.ThrowIf(
            plan is { MaxCatchUp: not null, Group: null, HasOutputs: false }, "--max-catch-up needs --wait-for-group or --wait-for-output.");
        UsageException.ThrowIf(
            plan.FailsOnGrowth && (plan.Group is null || plan.Rate is null), "--fail-on-growth needs --wait-for-group and --rate.");
        UsageException.ThrowIf(plan.Outputs.Contains(""), "--wait-for-output needs the name of a topic.");
        UsageException.ThrowIf(
            plan is { HasOutputs: true, Repeats: false }, "--wait-for-output needs --count or --duration, which give each record a new id.");
        UsageException.ThrowIf(plan is { MaxP99: not null, HasOutputs: false }, "--max-p99 needs --wait-for-output.");
        UsageException.ThrowIf(plan is { MaxMissing: not null, HasOutputs: false }, "--max-missing needs --wait-for-output.");
        return plan is { Rate: null, Group: null, Repeats: false } ? null : plan;
    }

    private static double? ReadRate(ParsedArguments arguments)
    {
        if (arguments.Text("rate") is not { } text)
        {
            return null;
        }

        return ParseNumber(text) is >= MinRate and <= MaxRate and var rate
            ? rate
            : throw UsageException.BadValue("rate", $"from {MinRate} to {MaxRate} records a second", text);
    }

    /// <summary>A bare number would count seconds, so a limit that was meant in milliseconds would pass every service.</summary>
    private static double? ReadMaxP99(ParsedArguments arguments) => arguments.Text("max-p99") is { } text && ParseNumber(text) is not null
        ? throw UsageException.BadValue("max-p99", "a time with a unit, such as 200ms or 2s", text)
        : TimeOptions.SecondsOf(arguments, "max-p99", LongestTime);

    private static double? ReadMaxMissing(ParsedArguments arguments)
    {
        if (arguments.Text("max-missing") is not { } text)
        {
            return null;
        }

        return ParseNumber(text.TrimEnd('%')) is >= 0 and < 100 and var percent
            ? percent
            : throw UsageException.BadValue("max-missing", "a percentage from 0 to less than 100", text);
    }

    private static double? ParseNumber(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) ? number : null;
}
