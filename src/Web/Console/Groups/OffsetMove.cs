using System.Globalization;
using System.Text.Json;
using Compat.Brokers.Clients;
using Compat.Client.Admin;
using Compat.Operations.Offsets;
using Compat.Text.Times;
using Compat.Web.Console.Api;

namespace Compat.Web.Console.Groups;

/// <summary>Reads the target of <c>POST groups/G/offsets</c>, and puts target and plan into words.</summary>
internal static class OffsetMove
{
    public static ResetTarget ReadTarget(MoveRequest request, long nowMs)
    {
        long? time = request.Time.ValueKind == JsonValueKind.Undefined ? null : ParseTime(request.Time.ToString(), nowMs);
        return (request.To, time, request.Count.InRange("count", long.MinValue), request.Offset.InRange("offset")) switch
        {
            ("earliest", null, null, null) => new ResetTarget.Earliest(),
            ("latest", null, null, null) => new ResetTarget.Latest(),
            (null or "time", { } ms, null, null) => new ResetTarget.Time(ms),
            (null or "count", null, { } count, null) => new ResetTarget.Shift(count),
            (null or "offset", null, null, { } offset) => new ResetTarget.Offset(offset),
            _ => throw ConsoleException.BadRequest("The body must name one target: "
                + """{"to":"earliest"}, {"to":"latest"}, {"time":"2026-01-31T12:00:00Z"}, {"count":-10} or {"offset":42}."""),
        };
    }

    /// <summary>The tool's options for a target; null if the tool for that type of group has none.</summary>
    public static string[]? OptionsFor(ResetTarget target, string type) => target switch
    {
        ResetTarget.Earliest => ["--to-earliest"],
        ResetTarget.Latest => ["--to-latest"],
        ResetTarget.Time time => ["--to-datetime", Format(time)],
        ResetTarget.Offset offset => ["--to-offset", $"{offset.Value}"],
        ResetTarget.Shift shift when type != GroupView.Share => ["--shift-by", Format(shift)],
        _ => null,
    };

    /// <summary>What follows "Move GROUP" in the preview.</summary>
    public static string Describe(ResetTarget target, List<CountedReset> plan)
    {
        string partitions = Wording.Count(plan.Count(each => each.Reset.Offset is not null), "partition");
        string topics = Words.List([.. plan.Select(each => each.Reset.Partition.Topic).Distinct()]);
        string text = $"{PhraseOf(target)} in {partitions} of {topics}.";
        long again = plan.Sum(each => Math.Max(0, -each.Skipped));
        if (again > 0)
        {
            text += $" It reads {Wording.Count(again, "record")} again.";
        }

        long skipped = plan.Sum(each => Math.Max(0, each.Skipped));
        if (skipped > 0)
        {
            text += $" It skips {Wording.Count(skipped, "record")}.";
        }

        int fromStart = plan.Count(each => each is { Reset.Current: null, Skipped: > 0 });
        if (fromStart > 0)
        {
            text += $" That counts {Wording.Count(fromStart, "partition")} without an offset from the start of the log.";
        }

        return text;
    }

    /// <summary>The sentences about the partitions that get no offset; empty if there are none.</summary>
    public static string DescribeOmitted(MoveScope scope, List<PartitionReset> plan, string type)
    {
        List<string> omitted = plan.Where(each => each.Offset is null)
            .Select(each => each.Partition)
            .Concat(scope.Omitted)
            .Select(each => $"{each.Topic} {each.Partition}")
            .ToList();
        if (omitted.Count == 0)
        {
            return "";
        }

        string setting = type == GroupView.Share ? "share.auto.offset.reset" : "auto.offset.reset";
        return $" It leaves out {Wording.Count(omitted.Count, "partition")} without an offset: {Words.List(omitted)}. "
            + $"There the group starts where {setting} says. To include them, name the topic and a target other than a count.";
    }

    public static MovedPartition ToRow(CountedReset counted)
    {
        PartitionReset reset = counted.Reset;
        return new(reset.Partition.Topic, reset.Partition.Partition, reset.Current, reset.Offset, counted.Lag, NoteOf(reset));
    }

    private static string? NoteOf(PartitionReset reset) => reset switch
    {
        { Offset: null } => "no offset to count from",
        { HasNoLaterRecord: true } => "no record since then",
        _ when reset.Requested < reset.Start => "the log starts here",
        _ when reset.Requested > reset.End => "the log ends here",
        _ => null,
    };

    private static string PhraseOf(ResetTarget target) => target switch
    {
        ResetTarget.Earliest => "to the start",
        ResetTarget.Latest => "to the end",
        ResetTarget.Time time => $"to {Format(time)}",
        ResetTarget.Offset offset => $"to offset {offset.Value}",
        ResetTarget.Shift { Count: < 0 } shift => $"back by {Format(shift).TrimStart('-')}",
        ResetTarget.Shift shift => $"forward by {Format(shift)}",
        _ => throw new ArgumentOutOfRangeException(nameof(target)),
    };

    private static string Format(ResetTarget.Shift shift) => shift.Count.ToString(CultureInfo.InvariantCulture);

    private static string Format(ResetTarget.Time time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.Ms).ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    private static long ParseTime(string text, long nowMs) => new TimeText(nowMs).ParseStrictBound(text)
        ?? throw ConsoleException.BadRequest($"time must be {TimeText.Forms}, not {ConsoleException.Quote(text)}.");
}
