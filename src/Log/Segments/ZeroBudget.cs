using Compat.Platform.Files;

namespace Compat.Log.Segments;

/// <summary>The <see cref="ZerosAhead"/> of all logs of a broker. It is thread-safe.</summary>
internal sealed class ZeroBudget(IStorage storage, TimeProvider time)
{
    /// <summary>The limit of their total size. A log that finds none left appends as on other file systems.</summary>
    public const long MaxBytes = 64 << 20;

    // The space that a full disk gets back belongs to records.
    private static readonly TimeSpan PauseWhenFull = TimeSpan.FromMinutes(1);

    // No other lock is taken while it is held.
    private readonly Lock _lock = new();
    private Dictionary<ZerosAhead, int>? _shares;
    private Dictionary<string, bool>? _isWorthwhile;
    private long _bytes;
    private long? _fullAt;

    /// <summary>Whether any file has zeros.</summary>
    public bool IsInUse => Volatile.Read(ref _bytes) > 0;

    /// <summary>Whether zeros make the flushes in a log directory cheaper.</summary>
    public bool IsWorthwhile(string directory)
    {
        lock (_lock)
        {
            _isWorthwhile ??= [];
            if (!_isWorthwhile.TryGetValue(directory, out bool isWorthwhile))
            {
                isWorthwhile = storage.OverwritesFaster(directory);
                _isWorthwhile[directory] = isWorthwhile;
            }

            return isWorthwhile;
        }
    }

    /// <summary>Grants a share to a file that has none.</summary>
    public bool TryGrant(ZerosAhead holder, int bytes)
    {
        lock (_lock)
        {
            if (_bytes + bytes > MaxBytes || (_fullAt is { } fullAt && time.GetElapsedTime(fullAt) < PauseWhenFull))
            {
                return false;
            }

            _shares ??= [];
            _shares.Add(holder, bytes);
            _bytes += bytes;
            return true;
        }
    }

    public void Return(ZerosAhead holder)
    {
        lock (_lock)
        {
            if (_shares?.Remove(holder, out int bytes) == true)
            {
                _bytes -= bytes;
            }
        }
    }

    /// <summary>Removes the zeros of the logs that have become idle.</summary>
    public void TrimIdle()
    {
        foreach (ZerosAhead holder in Holders().Where(each => !each.IsActive))
        {
            holder.TryTrim();
        }
    }

    /// <summary>Grants no zeros for a while, because a disk is full.</summary>
    public void Pause()
    {
        lock (_lock)
        {
            _fullAt = time.GetTimestamp();
        }
    }

    /// <summary>Pauses, and removes all zeros.</summary>
    public void GiveUp()
    {
        Pause();
        Array.ForEach(Holders(), holder => holder.TryTrim());
    }

    private ZerosAhead[] Holders()
    {
        lock (_lock)
        {
            return _shares is null ? [] : [.. _shares.Keys];
        }
    }
}
