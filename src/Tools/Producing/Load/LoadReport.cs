using Compat.Operations.Sending;

namespace Compat.Tools.Producing;

/// <summary>What the sender of a load achieved.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Records">The acknowledged records.</param>
/// <param name="Seconds">The time until the last acknowledgement.</param>
internal sealed record SentLoad(string Topic, long Records, double Seconds)
{
    public double LongestDelaySeconds { get; init; }

    public int UsedPartitions { get; init; }

    public int Partitions { get; init; }
}

/// <summary>A reason for exit code 1. Scripts use the code.</summary>
internal sealed record LoadFailure(string Code, string Message);

/// <summary>The verdict on a load, as text and as JSON. <paramref name="abort"/> is what ended it early.</summary>
internal sealed class LoadReport(LoadPlan plan, SentLoad sent, GroupProgress? group, LoadFailure? abort = null, OutputLedger? outputs = null)
{
    /// <summary>The share of <c>--rate</c> that the sender must reach.</summary>
    public const double MinRateShare = 0.95;

    /// <summary>One slow acknowledgement must not fail a short run.</summary>
    public const double GraceSeconds = 0.5;

    private const int MaxNamedPartitions = 10;

    /// <summary>A complete paced load also includes the interval after its last record.</summary>
    private double Seconds => abort is null ? Math.Max(sent.Seconds, ScheduledSeconds ?? 0) : sent.Seconds;

    private OutputReport? Outputs => outputs is null ? null : new(plan, outputs, Seconds);

    private double? ScheduledSeconds => sent.Records / plan.Rate;

    private double SendRate => Seconds > 0 ? sent.Records / Seconds : 0;

    /// <summary>For a single pass without a group, the rate is only an upper limit, because the input may be a slow pipe.</summary>
    private bool MissedRate => (plan.Repeats || group is not null)
        && SendRate < MinRateShare * plan.Rate
        && sent.Seconds - ScheduledSeconds > GraceSeconds;

    private bool MissedCatchUp => abort is null && group is not null && !(group.CatchUpSeconds <= plan.CatchUpLimit);

    /// <summary>A group that stops committing leaves only healthy samples.</summary>
    private bool? LagGrew => group?.Commits.FindGrowth(group.Backlog) switch
    {
        false when MissedCatchUp => null,
        var growth => growth,
    };

    private bool CannotSustainRate => LagGrew == true && plan.Rate is not null;

    private string Growth => $"The lag of group {plan.Group} grew, so it does not sustain {Round(SendRate)} records a second.";

    public IEnumerable<LoadFailure> Failures()
    {
        if (abort is not null)
        {
            yield return abort;
            yield break;
        }

        if (MissedRate)
        {
            yield return new("sender-too-slow", $"The sender was the limit: it reached {Round(SendRate)} of {plan.Rate} records a second. "
                + "Check quotas, the network, and the processor use of sender and broker.");
        }

        if (NamePartitions(partition => partition.WasOvertaken) is { } overtaken)
        {
            yield return new("records-deleted", $"Records in {overtaken} were deleted before group {plan.Group} committed them. "
                + "Raise the topic's retention.");
        }

        if (MissedCatchUp)
        {
            string rest = NamePartitions(partition => partition.Lag > 0) is { } behind ? $" A lag of {group!.Lag} remains in {behind}." : "";
            yield return new("not-caught-up", $"Group {plan.Group} did not catch up within {plan.CatchUpLimit} s (--max-catch-up).{rest}");
        }

        if (CannotSustainRate && !plan.AcceptsGrowth)
        {
            yield return new("lag-grew", plan.FailsOnGrowth ? Growth : $"{Growth} To accept a backlog, set --max-catch-up.");
        }

        foreach (LoadFailure failure in Outputs?.Failures() ?? [])
        {
            yield return failure;
        }
    }

    public IEnumerable<string> Warnings() => GroupWarnings().Concat(Outputs?.Warnings() ?? []);

    public IEnumerable<string> Lines() => SenderAndGroupLines().Concat(Outputs?.Lines() ?? []);

    private IEnumerable<string> GroupWarnings()
    {
        if (group is null)
        {
            yield break;
        }

        if (NamePartitions(partition => partition is { HasLoad: true, HadCommit: false }) is { } fresh)
        {
            yield return $"The group had no earlier commit in {fresh}. With auto.offset.reset=latest, it may have skipped records.";
        }

        if (abort is null && group.AddedOffsets > sent.Records)
        {
            yield return $"Other producers added {group.AddedOffsets - sent.Records} offset(s). The group's rate and lag include them.";
        }

        if (CannotSustainRate && plan.AcceptsGrowth)
        {
            yield return Growth;
        }

        if (LagGrew == false && plan.Rate is null)
        {
            yield return "The lag did not grow at full speed, so the sender was the limit. The group may be faster.";
        }

        if (abort is null && FindDoubt(group) is { } doubt)
        {
            yield return doubt;
        }
    }

    /// <summary>What the commits could not show; null if they support the verdict.</summary>
    private string? FindDoubt(GroupProgress progress)
    {
        bool hasFewCommits = progress.Commits.FindRate() is null;
        if (MissedCatchUp)
        {
            return hasFewCommits
                ? "The group committed rarely or never. If its commit interval is long, raise --max-catch-up, or use only --wait-for-output."
                : null;
        }

        if (plan.Rate is null)
        {
            double? least = Round(sent.Records / (sent.Seconds + progress.CatchUpSeconds));
            return hasFewCommits && !plan.HasOutputs
                ? $"The group committed too rarely to show its rate, which is at least {least} records a second. "
                    + "Send more records, or use --wait-for-output."
                : null;
        }

        string cause = hasFewCommits ? "it committed too rarely" : "its lag may be growing";
        return LagGrew is null && plan.MaxP99 is null
            ? $"This run does not show that group {plan.Group} sustains {Round(SendRate)} records a second, because {cause}. "
                + "Use a longer --duration, or --wait-for-output with --max-p99."
            : null;
    }

    private IEnumerable<string> SenderAndGroupLines()
    {
        yield return $"Sent {WritePlan.Counted(sent.Records, "record")} to {sent.Topic} in {Seconds:0.0} s";
        yield return $"  send rate          {Round(SendRate)} records/s";
        if (plan.Rate is not null)
        {
            yield return $"  behind schedule    at most {Milliseconds(sent.LongestDelaySeconds)} ms";
        }

        yield return $"  partitions         {sent.UsedPartitions} of {sent.Partitions} received records";
        if (group is null)
        {
            yield break;
        }

        string rate = group.Commits.FindRate() is { } known
            ? $"{Round(known)} records/s"
            : $"unknown: fewer than {CommitSeries.MinCommits} commits under load";
        string trend = LagGrew switch
        {
            true => "grew",
            false => "did not grow",
            null => "trend unknown",
        };
        string catchUp = group.CatchUpSeconds is { } seconds ? $"{seconds:0.0} s after the last record" : $"no, the lag is {group.Lag}";
        yield return $"Group {plan.Group}";
        yield return $"  committed rate     {rate}";
        yield return $"  lag                {trend}; {group.InitialLag} at the start, at most {group.LargestLag}";
        yield return $"  caught up          {catchUp}";
        if (group.Slowest is { } slowest)
        {
            yield return $"  slowest partition  {slowest.Index}, with a lag of at most {slowest.LargestLag}";
        }

        if (outputs is null)
        {
            yield return "  outputs            not checked without --wait-for-output";
        }
    }

    public Dictionary<string, object?> ToJson() => new()
    {
        ["topic"] = sent.Topic,
        ["sent"] = sent.Records,
        ["durationMs"] = Milliseconds(Seconds),
        ["requestedRate"] = plan.Rate,
        ["sendRate"] = Round(SendRate),
        ["behindScheduleMs"] = Milliseconds(sent.LongestDelaySeconds),
        ["partitions"] = sent.Partitions,
        ["usedPartitions"] = sent.UsedPartitions,
        ["group"] = plan.Group,
        ["committedRate"] = Round(group?.Commits.FindRate()),
        ["lagGrew"] = LagGrew,
        ["initialLag"] = group?.InitialLag,
        ["largestLag"] = group?.LargestLag,
        ["remainingLag"] = group?.Lag,
        ["catchUpMs"] = Milliseconds(group?.CatchUpSeconds),
        ["slowestPartition"] = group?.Slowest?.Index,
        ["outputs"] = Outputs?.ToJson(),
        ["passed"] = !Failures().Any(),
        ["failures"] = Failures().Select(failure => failure.Code),
        ["warnings"] = Warnings(),
    };

    private static long? Milliseconds(double? seconds) => (long?)(seconds * 1000);

    public static double? Round(double? rate) => rate switch
    {
        null => null,
        < 1 => Math.Round(rate.Value, 3),
        < 100 => Math.Round(rate.Value, 1),
        _ => Math.Round(rate.Value),
    };

    /// <summary>Null if no partition matches.</summary>
    private string? NamePartitions(Predicate<PartitionProgress> matches)
    {
        List<PartitionProgress> found = group?.Partitions.FindAll(matches) ?? [];
        string names = string.Join(", ", found.Take(MaxNamedPartitions).Select(partition => partition.Index));
        return found.Count switch
        {
            0 => null,
            1 => $"partition {names}",
            <= MaxNamedPartitions => $"partitions {names}",
            _ => $"partitions {names} and {found.Count - MaxNamedPartitions} more",
        };
    }
}
