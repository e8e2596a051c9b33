using Compat.Log.Saving;

namespace Compat.Log;

/// <summary>A consistent snapshot of all logs, for a saved state.</summary>
public sealed partial class LogManager
{
    /// <summary>Freezes the logs of several brokers at the same moment. Writes wait meanwhile; no file is touched.</summary>
    /// <param name="managers">The brokers' logs, in the same order for every caller.</param>
    /// <param name="whileFrozen">Runs while no log can be changed, created or deleted.</param>
    /// <exception cref="IOException">A broker is stopping.</exception>
    public static List<FrozenLog> Freeze(IReadOnlyList<LogManager> managers, Action whileFrozen)
    {
        List<Lock> held = [];
        List<FrozenLog> frozen = [];
        try
        {
            foreach (LogManager manager in managers)
            {
                Hold(manager._creationLock);
            }

            // A log cannot change once it is locked, so at the last lock all of them are still as they were frozen.
            foreach (LogManager manager in managers)
            {
                foreach (PartitionLog log in manager.Logs)
                {
                    Hold(log.WriteLock);
                    frozen.Add(log.Freeze(manager._options.NodeId) ?? throw new IOException($"the log of {log.TopicPartition} is closed"));
                }
            }

            whileFrozen();
            return frozen;
        }
        catch
        {
            frozen.ForEach(log => log.Dispose());
            throw;
        }
        finally
        {
            held.ForEach(each => each.Exit());
        }

        void Hold(Lock next)
        {
            next.Enter();
            held.Add(next);
        }
    }
}
