using Compat.Platform.Files;

namespace Compat.Log.Flushing;

/// <summary>Lets the concurrent batches of a log directory share a flush of the device's cache.</summary>
internal sealed class DeviceFlushes
{
    private readonly Lock _lock = new();
    private long _started;
    private long _succeeded;

    /// <summary>Returns when a batch is durable. The batch must not be empty.</summary>
    public void Complete(FlushBatch batch)
    {
        // A flush that is already running may have missed this batch.
        long needed = Interlocked.Read(ref _started) + 1;
        lock (_lock)
        {
            if (_succeeded >= needed)
            {
                return;
            }

            long number = Interlocked.Increment(ref _started);
            batch.Complete();
            _succeeded = number;
        }
    }
}
