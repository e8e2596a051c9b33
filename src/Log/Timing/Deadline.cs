namespace Compat.Log.Timing;

/// <summary>An action that runs when its time in a <see cref="DeadlineQueue"/> arrives.</summary>
public abstract class Deadline : Scheduled
{
    /// <summary>Called on the timer's thread. It must not throw, and other deadlines of the queue wait until it returns.</summary>
    public abstract void Pass();
}
