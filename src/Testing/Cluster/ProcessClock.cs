using Compat.Platform.Processes;

namespace Compat.Testing.Cluster;

/// <summary>The clock of the cluster as one process sees it: while the process is paused, its timers are late.</summary>
/// <param name="clock">The clock of the cluster.</param>
/// <param name="gate">Pauses the process.</param>
/// <param name="mustWait">Delays the timers for as long as it is true; null for never.</param>
internal sealed class ProcessClock(KafkaClock clock, ProcessGate gate, Func<bool>? mustWait = null) : TimeProvider
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    public override long TimestampFrequency => clock.TimestampFrequency;

    public override TimeZoneInfo LocalTimeZone => clock.LocalTimeZone;

    public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

    public override long GetTimestamp() => clock.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        clock.CreateTimer(late => Ring(callback, late), state, dueTime, period);

    private void Ring(TimerCallback callback, object? state)
    {
        // The gate is read last, because a kill holds it and then ends the wait.
        bool waits = mustWait?.Invoke() == true;
        if (gate.IsHeld)
        {
            gate.Run(() => Ring(callback, state));
        }
        else if (waits)
        {
            _ = RingLaterAsync(callback, state);
        }
        else
        {
            callback(state);
        }
    }

    private async Task RingLaterAsync(TimerCallback callback, object? state)
    {
        await Task.Delay(Pause, HostMachine.Time);
        Ring(callback, state);
    }
}
