using System.IO.Pipelines;

namespace Compat.Brokers.Http;

/// <summary>
/// Runs a connection's sender on the thread that wrote the response. While that thread works through received requests, the sender waits, so the
/// responses to pipelined requests share one system call.
/// </summary>
internal sealed class SendScheduler : PipeScheduler
{
    private const int NoThread = 0;

    // Only the holding thread touches the other fields. A pipe has at most one pending read.
    private volatile int _holder;
    private Action<object?>? _send;
    private object? _state;

    /// <summary>Postpones what this thread schedules until <see cref="Release"/>.</summary>
    public void Hold() => _holder = Environment.CurrentManagedThreadId;

    /// <summary>Runs the postponed action.</summary>
    public void Release()
    {
        _holder = NoThread;
        if (_send is { } send)
        {
            _send = null;
            send(_state);
        }
    }

    /// <inheritdoc/>
    public override void Schedule(Action<object?> action, object? state)
    {
        if (_holder == Environment.CurrentManagedThreadId)
        {
            (_send, _state) = (action, state);
        }
        else
        {
            action(state);
        }
    }
}
