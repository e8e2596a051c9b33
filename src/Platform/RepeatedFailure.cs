namespace Compat.Platform;

/// <summary>Decides which failures of a retried operation are logged: each reason once in ten minutes. It is thread-safe.</summary>
/// <param name="time">The clock.</param>
public sealed class RepeatedFailure(TimeProvider time)
{
    /// <summary>The number of different reasons that are logged in one period.</summary>
    public const int MaxReasons = 8;

    private readonly Lock _lock = new();
    private readonly HashSet<string> _logged = [];
    private long? _failingSince;
    private long _periodStart;

    private static TimeSpan Period => TimeSpan.FromMinutes(10);

    /// <summary>Records a failure, and returns whether to log it.</summary>
    /// <param name="reason">Identifies the kind of failure.</param>
    /// <param name="gracePeriod">How long the operation may keep failing before that is worth a log line.</param>
    public bool ShouldLog(string reason, TimeSpan gracePeriod = default)
    {
        lock (_lock)
        {
            long now = time.GetTimestamp();
            _failingSince ??= now;
            if (time.GetElapsedTime(_failingSince.Value, now) < gracePeriod)
            {
                return false;
            }

            if (_logged.Count == 0 || time.GetElapsedTime(_periodStart, now) >= Period)
            {
                _logged.Clear();
                _periodStart = now;
            }

            return _logged.Count < MaxReasons && _logged.Add(reason);
        }
    }

    /// <summary>Records a success, and returns whether a failure before it was logged.</summary>
    public bool End()
    {
        lock (_lock)
        {
            bool wasLogged = _logged.Count > 0;
            _logged.Clear();
            _failingSince = null;
            return wasLogged;
        }
    }
}
