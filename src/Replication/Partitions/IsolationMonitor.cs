using Compat.Replication.Quorum;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Partitions;

/// <summary>
/// Detects that this node is cut off from the metadata quorum. The controller then fences the broker, which cannot learn of that.
/// So the monitor suspends the leaderships that no in-sync follower confirms any more.
/// </summary>
/// <remarks>It counts checks instead of elapsed time, so that a paused process or a jump of the clock is no reason to suspend.</remarks>
/// <param name="readContact">The node's current contact with the quorum.</param>
/// <param name="partitions">This broker's replicas.</param>
/// <param name="sessionTimeout">broker.session.timeout.ms.</param>
/// <param name="time">For the timer.</param>
/// <param name="logger">Logs the start and the end of an isolation.</param>
public sealed partial class IsolationMonitor(
    Func<QuorumContact> readContact,
    PartitionRegistry partitions,
    TimeSpan sessionTimeout,
    TimeProvider time,
    ILogger<IsolationMonitor> logger) : IDisposable
{
    /// <summary>An election or a busy machine can cause a shorter silence of the quorum or of a follower.</summary>
    private const int MinSilentChecks = 3;

    private readonly Lock _lock = new();

    // The consecutive checks at which a partition's leadership was not confirmed.
    private Dictionary<Partition, int> _unconfirmedChecks = [];
    private ITimer? _timer;
    private long _scheduledAt;
    private long _confirmations;
    private int _silentChecks;
    private bool _hasSuspended;
    private volatile bool _isIsolated;

    /// <summary>Whether the quorum has been silent for a whole broker session.</summary>
    public bool IsIsolated => _isIsolated;

    private static TimeSpan Interval => TimeSpan.FromSeconds(1);

    /// <summary>Starts the checks.</summary>
    public void Start()
    {
        lock (_lock)
        {
            _scheduledAt = time.GetTimestamp();
            _timer = time.CreateTimer(_ => OnTimer(), null, Interval, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Stops the checks.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _timer?.Dispose();
            _timer = null;
        }
    }

    private void OnTimer()
    {
        lock (_lock)
        {
            if (_timer is null)
            {
                return;
            }

            bool isOnTime = time.GetElapsedTime(_scheduledAt) < 2 * Interval;
            QuorumContact contact = readContact();

            // BrokerLifecycle handles a full disk.
            if (contact.Confirmations != _confirmations || contact.IsOnlyVoter || contact.IsSuspended)
            {
                _confirmations = contact.Confirmations;
                OnContact();
            }
            else if (isOnTime)
            {
                OnSilence(contact);
            }

            _scheduledAt = time.GetTimestamp();
            _timer.Change(Interval, Timeout.InfiniteTimeSpan);
        }
    }

    private void OnContact()
    {
        _silentChecks = 0;
        _unconfirmedChecks.Clear();
        if (!_isIsolated)
        {
            return;
        }

        partitions.SuspendLeaders(_ => false);
        _hasSuspended = false;
        _isIsolated = false;
        LogContactRestored();
    }

    private void OnSilence(QuorumContact contact)
    {
        _silentChecks++;
        _unconfirmedChecks = partitions.All
            .Where(partition => partition.IsLeader && !partition.IsSureToLead)
            .ToDictionary(partition => partition, partition => _unconfirmedChecks.GetValueOrDefault(partition) + 1);
        TimeSpan silence = _silentChecks * Interval;
        if (_silentChecks < MinSilentChecks || silence < sessionTimeout)
        {
            return;
        }

        if (!_isIsolated)
        {
            _isIsolated = true;
            LogIsolated(silence.TotalSeconds);
        }

        if (!contact.CanBeOutvoted)
        {
            return;
        }

        int suspended = partitions.SuspendLeaders(partition => _unconfirmedChecks.GetValueOrDefault(partition) >= MinSilentChecks);
        if (suspended > 0 && !_hasSuspended)
        {
            _hasSuspended = true;
            LogSuspended(suspended);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "This node has had no contact with an active controller for {Seconds} s")]
    private partial void LogIsolated(double seconds);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Other brokers may have taken over {Count} partitions of this broker. "
        + "It refuses their clients until a controller or an in-sync follower confirms its leadership")]
    private partial void LogSuspended(int count);

    [LoggerMessage(Level = LogLevel.Information, Message = "This node has contact with an active controller again")]
    private partial void LogContactRestored();
}
