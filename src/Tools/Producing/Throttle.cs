namespace Compat.Tools.Producing;

/// <summary>Holds a sender to an average rate since its start. A negative rate or NaN is no limit.</summary>
internal sealed class Throttle(double recordsPerSecond, TimeProvider time)
{
    private readonly long _start = time.GetTimestamp();

    /// <summary>Waits until the record that follows <paramref name="sent"/> records is due.</summary>
    public Task WaitAsync(long sent, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        double aheadMs = recordsPerSecond is < 0 or double.NaN || sent == 0 ? 0 : (1000 * sent / recordsPerSecond) - time.GetElapsedTime(_start).TotalMilliseconds;
        return aheadMs < 1 ? Task.CompletedTask : Task.Delay(aheadMs > int.MaxValue ? Timeout.InfiniteTimeSpan : TimeSpan.FromMilliseconds(aheadMs), time, cancellation);
    }
}
