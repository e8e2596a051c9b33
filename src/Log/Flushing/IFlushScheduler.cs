namespace Compat.Log.Flushing;

/// <summary>Runs flushes in the background while requests wait for them.</summary>
public interface IFlushScheduler : IDisposable
{
    /// <summary>Schedules an action, which must not throw.</summary>
    /// <param name="directory">The log directory that the action flushes. A slow directory does not delay the others.</param>
    /// <param name="flush">The action.</param>
    void Schedule(string directory, Action flush);

    /// <summary>Schedules the work of one partition. While all threads are busy, topics take turns.</summary>
    void Schedule(string directory, string topic, Action flush) => Schedule(directory, flush);

    /// <summary>Schedules an action that no request waits for.</summary>
    void ScheduleInBackground(string directory, Action flush) => Schedule(directory, flush);

    /// <summary>Runs independent flushes, concurrently if possible, and waits for them. If one throws, so does this method.</summary>
    void RunTogether(string directory, List<Action> flushes) => flushes.ForEach(flush => flush());
}
