using Compat.Platform;
using Compat.Platform.Background;
using Compat.Replication.Metadata;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Runtime;

/// <summary>
/// Runs a repair in the background after elections, because a log loses records only between two leader epochs. Every restart includes an
/// election, so an interrupted repair needs no stored state.
/// </summary>
/// <param name="topic">The internal topic without which there is nothing to repair.</param>
/// <param name="repair">One pass, which returns false if another one is needed.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The log.</param>
public sealed partial class RepairSchedule(string topic, Func<Task<bool>> repair, TimeProvider time, ILogger logger) : IMetadataPublisher, IDisposable
{
    private readonly Lock _lock = new();
    private ITimer? _timer;
    private int _passes;
    private bool _hasTopic;
    private bool _isRequested;
    private bool _isRunning;
    private bool _isDisposed;

    // The first delay keeps the pass out of the start, and lets one pass cover a series of elections.
    private static Backoff Delays => Backoff.FromMilliseconds(500, 10_000);

    /// <inheritdoc/>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image) => _hasTopic = image.Topics.TryGet(topic, out _);

    /// <inheritdoc/>
    public void OnMetadataVisible(MetadataDelta delta)
    {
        if (!_hasTopic || delta.Topics is null || !delta.Topics.Changed.Any(HasElection))
        {
            return;
        }

        lock (_lock)
        {
            _passes = 0;
            if (!_isRequested && !_isRunning)
            {
                SetTimer();
            }

            _isRequested = true;
        }
    }

    /// <summary>Starts no further pass.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _timer?.Dispose();
        }
    }

    private bool HasElection(TopicDelta changed) =>
        changed.ChangedPartitions.Any(partition => IsElection(changed.Name, changed.Before?.Partition(partition.Key), partition.Value));

    private bool IsElection(string name, PartitionRegistration? before, PartitionRegistration after)
    {
        if (before is not null)
        {
            return after.LeaderEpoch > before.LeaderEpoch;
        }

        // A recreated topic starts above leader epoch 0 without an election. Only a new internal topic is worth a pass over all state.
        return after.LeaderEpoch > 0 && (after.PartitionEpoch > 0 || name == topic);
    }

    private void SetTimer()
    {
        _timer?.Dispose();
        _timer = _isDisposed ? null : time.CreateTimer(_ => StartPass(), null, Delays.After(_passes), Timeout.InfiniteTimeSpan);
    }

    private void StartPass() => time.StartWork("repair", OnFailure.Retry, () => Task.Run(RunAsync));

    private async Task RunAsync()
    {
        lock (_lock)
        {
            if (_isRunning || _isDisposed)
            {
                return;
            }

            _isRunning = true;
            _isRequested = false;
            _passes++;
        }

        bool isDone = false;
        try
        {
            isDone = await repair().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            if (!Volatile.Read(ref _isDisposed))
            {
                LogFailed(failure, topic);
            }
        }

        lock (_lock)
        {
            _isRunning = false;
            if (_isRequested || !isDone)
            {
                SetTimer();
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "Comparing {Topic} with the other logs failed and will be retried.")]
    private partial void LogFailed(Exception failure, string topic);
}
