using Compat.Text.Times;
using Compat.Web.Console.Api;

namespace Compat.Web.Console.Records.Scanning;

/// <summary>The timestamps that a request selects. Both ends are inclusive. Leaders get them as query parameters.</summary>
internal readonly record struct TimeRange(long? MinMs, long? MaxMs)
{
    public bool IsLimited => (MinMs ?? MaxMs) is not null;

    public string Query => (MinMs is null ? "" : $"&minTime=@{MinMs}") + (MaxMs is null ? "" : $"&maxTime=@{MaxMs}");

    public static TimeRange Of(ConsoleCall call)
    {
        var range = new TimeRange(BoundOf(call, "minTime"), BoundOf(call, "maxTime"));
        return range.MinMs > range.MaxMs ? throw ConsoleException.BadRequest("minTime must not be later than maxTime.") : range;
    }

    public bool Excludes(long timestamp) => timestamp < MinMs || timestamp > MaxMs;

    private static long? BoundOf(ConsoleCall call, string parameter)
    {
        if (call.Query(parameter) is not { } text)
        {
            return null;
        }

        return ListRequest.TimesOf(call).ParseBound(text)
            ?? throw ConsoleException.BadRequest($"{parameter} must be {TimeText.Forms}, not {ConsoleException.Quote(text)}.");
    }
}
