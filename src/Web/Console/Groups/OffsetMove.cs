using System.Globalization;
using System.Text.Json;
using Compat.Client.Admin;
using Compat.Text.Times;
using Compat.Web.Console.Api;

namespace Compat.Web.Console.Groups;

/// <summary>Where the body of <c>POST groups/G/offsets</c> moves offsets.</summary>
internal sealed class OffsetMove
{
    private readonly string _to;
    private readonly long _number;

    public OffsetMove(JsonElement body)
    {
        body.AllowOnly("to", "time", "count", "offset", "topics", "partitions");
        string[] given = Array.FindAll(["time", "count", "offset"], name => body.Member(name).ValueKind != JsonValueKind.Undefined);
        _to = body.Text("to") ?? (given is [var only] ? only : "");
        if (_to is "earliest" or "latest" ? given.Length > 0 : given is not [var value] || value != _to)
        {
            throw ConsoleException.BadRequest("""The body must name one target: {"to":"earliest"}, {"to":"latest"}, {"time":"2026-01-31T12:00:00Z"}, {"count":-10} or {"offset":42}.""");
        }

        _number = _to switch
        {
            "time" => ParseTime(body.Member("time").ToString()),
            "count" => body.Number("count", long.MinValue)!.Value,
            "offset" => body.Number("offset")!.Value,
            _ => 0,
        };
    }

    /// <summary>The time whose offsets <see cref="Resolve"/> needs; null for other targets.</summary>
    public long? TimeMs => _to == "time" ? _number : null;

    /// <summary>The target as the end of a sentence.</summary>
    public string Phrase => _to switch
    {
        "earliest" => "to the start",
        "latest" => "to the end",
        "time" => $"to {IsoTime}",
        "count" => $"{(_number < 0 ? "back" : "forward")} by {_number.ToString(CultureInfo.InvariantCulture).TrimStart('-')}",
        _ => $"to offset {_number}",
    };

    private string IsoTime => DateTimeOffset.FromUnixTimeMilliseconds(_number).ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>The tool's options for this target; null if the tool for that type of group has none.</summary>
    public string[]? OptionsFor(string type) => _to switch
    {
        "time" => ["--to-datetime", IsoTime],
        "count" => type == GroupView.Share ? null : ["--shift-by", _number.ToString(CultureInfo.InvariantCulture)],
        "offset" => ["--to-offset", $"{_number}"],
        _ => [$"--to-{_to}"],
    };

    /// <summary>The new offset in one partition, within the log; -1 if a count has no offset to start from.</summary>
    /// <param name="current">The group's offset, or a negative number.</param>
    /// <param name="start">The log's start.</param>
    /// <param name="end">The log's end for consumers.</param>
    /// <param name="atTime">The first offset at or after <see cref="TimeMs"/>, or -1.</param>
    /// <param name="note">Why the result is not what was asked for.</param>
    public long Resolve(long current, long start, long end, long atTime, out string? note)
    {
        long wanted = _to switch
        {
            "earliest" => start,
            "time" when atTime >= 0 => atTime,
            "latest" or "time" => end,
            "count" => current < 0 ? -1 : current + Math.Min(_number, long.MaxValue - current),
            _ => _number,
        };
        bool isSkipped = _to == "count" && current < 0;
        note = isSkipped ? "no offset to count from" : _to == "time" && atTime < 0 ? "no record since then" : wanted < start ? "the log starts here" : wanted > end ? "the log ends here" : null;
        return isSkipped ? -1 : Math.Min(Math.Max(wanted, start), end);
    }

    private static long ParseTime(string text) => TimeBound.Parse(text) ?? throw ConsoleException.BadRequest(
        $"time must be like 2026-01-31T12:00:00Z, or milliseconds since 1970, not {ConsoleException.Quote(text)}.");
}
