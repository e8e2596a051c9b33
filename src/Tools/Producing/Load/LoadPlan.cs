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

    /// <summary>A given limit states which backlog the user accepts, so growing lag alone is then no failure.</summary>
    public double? MaxCatchUp { get; init; }

    public double CatchUpLimit => MaxCatchUp ?? DefaultCatchUp;

    public bool Repeats => Count is not null || Duration is not null;

    /// <summary>The records to send; null if the input or the sender's speed decides.</summary>
    public long? PlannedRecords => Rate * Duration is { } paced
        ? Math.Min(Count ?? long.MaxValue, (long)Math.Ceiling((decimal)paced))
        : Count;

    public static Option[] Declare() =>
    [
        Option.Value("rate", "N", "send N records a second, such as 500 or 0.5"),
        Option.Value("count", "N", "repeat the records until N are sent, with new values for {id}, {uuid}, {number} and {key}"),
        Option.Value("duration", "TIME", "the same for a time, such as 30s or 5m"),
        Option.Value("keys", "N", $"{{key}} counts from 1 to N; by default {SampleCycle.DefaultKeys}"),
        Option.Value("wait-for-group", "GROUP", "report how fast this running group commits the records, and fail if it falls behind"),
        Option.Value("max-catch-up", "TIME", $"accept lag that the group commits within this time after the last record; by default {DefaultCatchUp}s, and lag must not grow at --rate"),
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
        };
        if (plan.Count < 1)
        {
            throw UsageException.BadValue("count", "1 or more", $"{plan.Count}");
        }

        UsageException.ThrowIf(plan.Group is "", "--wait-for-group needs the id of a consumer group.");
        UsageException.ThrowIf(plan is { Keys: not null, Repeats: false }, "--keys needs --count or --duration.");
        UsageException.ThrowIf(plan is { MaxCatchUp: not null, Group: null }, "--max-catch-up needs --wait-for-group.");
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

    private static double? ParseNumber(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) ? number : null;
}
