using System.Runtime.ExceptionServices;
using Compat.Platform.Files;

namespace Compat.Log.Flushing;

/// <summary>Flushes that several threads work on. The waiting thread takes part, so the group also finishes if no other thread is free.</summary>
internal sealed class FlushGroup(List<Action> flushes)
{
    private readonly object _monitor = new();
    private int _taken;
    private int _finished;
    private Exception? _failure;

    /// <summary>Runs flushes until all have been started.</summary>
    public void Work()
    {
        while (Interlocked.Increment(ref _taken) is var number && number <= flushes.Count)
        {
            Run(flushes[number - 1]);
        }
    }

    /// <summary>Works, waits for the other threads, and throws the most serious failure.</summary>
    public void Finish()
    {
        Work();
        lock (_monitor)
        {
            while (_finished < flushes.Count)
            {
                Monitor.Wait(_monitor);
            }
        }

        if (_failure is not null)
        {
            ExceptionDispatchInfo.Throw(_failure);
        }
    }

    private void Run(Action flush)
    {
        Exception? failure = null;
        try
        {
            flush();
        }
        catch (Exception exception)
        {
            failure = exception;
        }

        lock (_monitor)
        {
            // A flush is retried after a full disk, which must therefore not hide a failed device.
            if (failure is not null && _failure is null or StorageFullException)
            {
                _failure = failure;
            }

            _finished++;
            if (_finished == flushes.Count)
            {
                Monitor.Pulse(_monitor);
            }
        }
    }
}
