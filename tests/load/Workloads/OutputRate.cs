namespace Compat.Load.Workloads;

/// <summary>
/// The service's throughput, from the first input to the last output. NBomber's RPS omits the time that a backlog takes after the load.
/// It is thread-safe.
/// </summary>
internal sealed class OutputRate(TimeProvider time)
{
    private readonly Lock _lock = new();
    private long? _start;
    private long _outputs;

    /// <summary>Null before the first output.</summary>
    public double? PerSecond { get; private set; }

    public void AddInput()
    {
        lock (_lock)
        {
            _start ??= time.GetTimestamp();
        }
    }

    public void AddOutput()
    {
        lock (_lock)
        {
            _outputs++;
            PerSecond = _outputs / time.GetElapsedTime(_start!.Value).TotalSeconds;
        }
    }
}
