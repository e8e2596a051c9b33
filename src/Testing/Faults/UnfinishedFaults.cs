namespace Compat.Testing;

/// <summary>The calls of <see cref="KafkaFaults.On"/> that no action has followed. Such a test would pass without its fault.</summary>
internal sealed class UnfinishedFaults
{
    private const int Limit = 100;

    private readonly Lock _lock = new();
    private readonly List<KafkaFaultTarget> _targets = [];

    /// <summary>Notes a target that has no action yet. Only the first <see cref="Limit"/> are kept.</summary>
    public void Add(KafkaFaultTarget target)
    {
        lock (_lock)
        {
            if (_targets.Count < Limit)
            {
                _targets.Add(target);
            }
        }
    }

    /// <summary>Notes that the test has used a target.</summary>
    public void Remove(KafkaFaultTarget target)
    {
        lock (_lock)
        {
            _targets.Remove(target);
        }
    }

    /// <summary>Describes the targets without an action, once; null if there is none.</summary>
    public string? TakeProblem()
    {
        string calls;
        lock (_lock)
        {
            calls = string.Join(", ", _targets.Select(target => target.Call).Distinct());
            _targets.Clear();
        }

        return calls.Length == 0 ? null
            : $"{calls} had no effect, because no action follows it. Add one: Answer(error), Delay(time), Drop(), Close(), LoseAnswer(), CutAnswer(bytes) or Hold().";
    }
}
