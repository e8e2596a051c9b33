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
    private readonly HashSet<Deletion> _deletions = [];

    /// <summary>Runs an action after a delay, or as soon as possible. An exception it throws is logged.</summary>
    public void Add(TimeSpan delay, Action action) => _queue.Schedule(new DelayedAction(action, logger), delay);

    /// <summary>Like <see cref="Add"/>, for an action that frees space and that <see cref="ExpediteDeletions"/> may run earlier.</summary>
    public void AddDeletion(TimeSpan delay, Action action)
    {
        Deletion deletion = new() { Action = action };
        lock (_deletions)
        {
            _deletions.Add(deletion);
        }

        Add(delay, () => Run(deletion));
    }

    /// <summary>Runs the pending deletions as soon as possible.</summary>
    public void ExpediteDeletions()
    {
        List<Deletion> pending;
        lock (_deletions)
        {
            pending = [.. _deletions];
            _deletions.Clear();
        }

        pending.ForEach(deletion => Add(TimeSpan.Zero, () => Run(deletion)));
    }

    /// <summary>Stops. No further action starts.</summary>
    public void Dispose() => _queue.Dispose();

    [LoggerMessage(Level = LogLevel.Error, Message = "A delayed log task failed")]
    private static partial void LogFailure(ILogger logger, Exception exception);

    private void Run(Deletion deletion)
    {
        Action? action;
        lock (_deletions)
        {
            _deletions.Remove(deletion);
            action = deletion.Action;
            deletion.Action = null;
        }

        action?.Invoke();
    }

    private sealed class Deletion
    {
        /// <summary>Null after its run, so that the original deadline neither repeats it nor keeps the files in memory.</summary>
        public Action? Action { get; set; }
    }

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
