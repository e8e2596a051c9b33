namespace Compat.Log.Flushing;

/// <summary>Runs flushes in the background while requests wait for them.</summary>
public interface IFlushScheduler : IDisposable
{
    /// <summary>Schedules an action, which must not throw. The actions of one directory start in the order of scheduling.</summary>
    /// <param name="directory">The log directory that the action flushes. A slow directory does not delay the others.</param>
    /// <param name="flush">The action.</param>
    void Schedule(string directory, Action flush);
}
