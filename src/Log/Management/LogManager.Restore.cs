using Compat.Wire;

namespace Compat.Log;

/// <summary>What save and restore need besides the frozen logs.</summary>
public sealed partial class LogManager
{
    private volatile bool _expectsRestart;

    /// <summary>The partitions whose logs have records but stay closed until the disk has space.</summary>
    public IEnumerable<TopicPartition> Unopened => _awaitingSpace.Keys;

    /// <summary>
    /// Announces that this process opens the logs again right after closing them. Closing may then leave records unflushed, as they are
    /// while the broker runs.
    /// </summary>
    public void ExpectRestart() => _expectsRestart = true;

    /// <summary>Frees the space of deleted logs without waiting for <c>file.delete.delay.ms</c>. No client may be reading them.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void PurgeDeleted()
    {
        lock (_creationLock)
        {
            foreach (PartitionLog log in _deleted.Keys)
            {
                // The delayed deletion removes what stays.
                LogContext.DeleteUnlessInUse(log.Delete);
            }
        }
    }
}
