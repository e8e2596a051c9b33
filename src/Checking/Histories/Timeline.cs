namespace Compat.Checking.Histories;

/// <summary>The clock and the steps of a run. It is thread-safe.</summary>
internal sealed class Timeline(TimeProvider time)
{
    private const int MaxSteps = 10_000;

    private readonly long _start = time.GetTimestamp();
    private readonly Lock _lock = new();
    private readonly List<Step> _steps = [];

    public TimeSpan Now => time.GetElapsedTime(_start);

    public List<Step> Copy()
    {
        lock (_lock)
        {
            return [.. _steps];
        }
    }

    public void Add(StepKind kind, string text, OffsetRange? range = null, IReadOnlyList<int>? inputs = null, bool isDelivery = false)
    {
        lock (_lock)
        {
            if (_steps.Count < MaxSteps)
            {
                _steps.Add(new Step(Now, kind, text, range, inputs) { IsDelivery = isDelivery });
            }
            else if (_steps.Count == MaxSteps)
            {
                _steps.Add(new Step(Now, StepKind.Process, $"The timeline ends here, after {MaxSteps} events."));
            }
        }
    }
}
