using Microsoft.Extensions.Logging;

namespace Compat.Log.Timing;

/// <summary>
/// Work that need not be done at once, or only after a delay: flushing a rolled segment, deleting files. One action runs
/// at a time, on a thread of the pool, in the order they fall due. Actions that still wait when the broker stops are not
/// run; the next start finds their work.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="logger">Logs exceptions of actions.</param>
public sealed partial class DelayedActions(TimeProvider time, ILogger logger) : IDisposable
{
    private readonly DeadlineQueue _queue = new(time);

    /// <summary>Runs an action after a delay, or as soon as possible. An exception it throws is logged.</summary>
    public void Add(TimeSpan delay, Action action) => _queue.Schedule(new DelayedAction(action, logger), delay);

    /// <summary>Stops; no action begins any more.</summary>
    public void Dispose() => _queue.Dispose();

    [LoggerMessage(Level = LogLevel.Error, Message = "A delayed log task failed")]
    private static partial void LogFailure(ILogger logger, Exception exception);

    private sealed class DelayedAction(Action action, ILogger logger) : Deadline
    {
        public override void Pass()
        {
            try
            {
                action();
            }
            catch (Exception exception)
            {
                LogFailure(logger, exception);
            }
        }
    }
}
