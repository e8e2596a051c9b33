using Microsoft.Extensions.Logging;

namespace Compat.Log.Timing;

/// <summary>
/// Runs delayed background work, such as deleting files. Actions run one at a time on a pool thread, in order of their due times. Actions
/// that are pending at shutdown are dropped, and the next startup does their work.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="logger">Logs exceptions of actions.</param>
public sealed partial class DelayedActions(TimeProvider time, ILogger logger) : IDisposable
{
    private readonly DeadlineQueue _queue = new(time);

    /// <summary>Runs an action after a delay, or as soon as possible. An exception it throws is logged.</summary>
    public void Add(TimeSpan delay, Action action) => _queue.Schedule(new DelayedAction(action, logger), delay);

    /// <summary>Stops. No further action starts.</summary>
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
