namespace Compat.Web.Tests.Console;

/// <summary>
/// The steady clock with a date that also stops during a stall. The console converts timestamps to dates, so a difference between
/// the two would reorder its events.
/// </summary>
internal sealed class ConsoleClock : TimeProvider
{
    private readonly long _start = SteadyClock.Shared.GetTimestamp();
    private readonly DateTimeOffset _startDate = System.GetUtcNow();

    public override long TimestampFrequency => SteadyClock.Shared.TimestampFrequency;

    public override long GetTimestamp() => SteadyClock.Shared.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => _startDate + GetElapsedTime(_start);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        SteadyClock.Shared.CreateTimer(callback, state, dueTime, period);
}
