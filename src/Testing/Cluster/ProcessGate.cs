namespace Compat.Testing.Cluster;

/// <summary>Pauses and resumes a broker process, like SIGSTOP and SIGCONT. Its network and timers pass through this gate.</summary>
internal sealed class ProcessGate
{
    private readonly Lock _lock = new();
    private readonly List<Action> _postponed = [];
    private volatile TaskCompletionSource? _held;

    /// <summary>Whether the process is paused.</summary>
    public bool IsHeld => _held is not null;

    /// <summary>Completes when the process is not paused.</summary>
    public ValueTask PassAsync() => _held is { } held ? new ValueTask(held.Task) : default;

    /// <summary>Runs an action now, or when the process resumes.</summary>
    public void Run(Action action)
    {
        lock (_lock)
        {
            if (IsHeld)
            {
                _postponed.Add(action);
                return;
            }
        }

        action();
    }

    /// <summary>Pauses the process.</summary>
    public void Hold()
    {
        lock (_lock)
        {
            _held ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    /// <summary>Resumes the process, and runs the postponed actions in order.</summary>
    public void Release()
    {
        TaskCompletionSource? held;
        Action[] postponed;
        lock (_lock)
        {
            (held, _held) = (_held, null);
            postponed = [.. _postponed];
            _postponed.Clear();
        }

        held?.SetResult();
        Array.ForEach(postponed, action => action());
    }
}
