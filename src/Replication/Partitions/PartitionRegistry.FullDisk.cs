using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Partitions;

/// <content>
/// Partitions whose logs did not fit on the disk: they are created, or repaired after a crash, when there is space, if they are still wanted.
/// Until then requests for them are answered as for partitions that another broker leads, so that clients retry.
/// </content>
public sealed partial class PartitionRegistry
{
    private const int SpaceRetryMs = 1_000;

    // A repair reads the log first, which can be slow and blocks metadata updates. So the pause is a multiple of the last attempt's duration.
    private const int PauseFactor = 10;

    private readonly HashSet<(Uuid TopicId, int Partition)> _awaitingSpace = [];
    private ITimer? _roomTimer;
    private long _lastAttemptMs;
    private MetadataImage _latest = MetadataImage.Empty;
    private bool _isDisposed;

    /// <summary>Stops retrying the logs that wait for disk space.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _roomTimer?.Dispose();
        }
    }

    private void OpenLater(TopicPartition name, Uuid topicId, StorageFullException reason)
    {
        if (_awaitingSpace.Add((topicId, name.Partition)))
        {
            LogWithoutSpace(name, reason.Message);
        }
        AwaitSpace();
    }

    private void AwaitSpace()
    {
        if (_isDisposed)
        {
            return;
        }
        long pause = Math.Max(SpaceRetryMs, _lastAttemptMs * PauseFactor);
        _roomTimer ??= _environment.Time.CreateTimer(_ => OpenWithoutSpace(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _roomTimer.Change(TimeSpan.FromMilliseconds(pause), Timeout.InfiniteTimeSpan);
    }

    private void OpenWithoutSpace()
    {
        lock (_gate)
        {
            long start = _environment.NowMs;
            foreach ((Uuid topicId, int index) in _isDisposed ? [] : _awaitingSpace.ToArray())
            {
                // The entries of a deleted topic have already been removed.
                if (_latest.Topics.TryGet(topicId, out TopicImage? topic))
                {
                    OpenWithoutSpace(topic, index);
                }
            }
            _lastAttemptMs = _environment.NowMs - start;
            if (_awaitingSpace.Count > 0)
            {
                AwaitSpace();
            }
            _listeners.ForEach(listener => listener.OnImageApplied(_latest));
        }
    }

    private void OpenWithoutSpace(TopicImage topic, int index)
    {
        var name = new TopicPartition(topic.Name, index);
        if (topic.Partition(index) is { } registration && registration.Replicas.Contains(options.BrokerId))
        {
            ApplyRegistration(name, topic.Id, registration, configOf(_latest, topic.Name));
        }
        else if (_awaitingSpace.Remove((topic.Id, index)))
        {
            DeleteLog(name);
        }
    }

    private void DeleteWithoutSpace(TopicImage topic)
    {
        for (int index = 0; _awaitingSpace.Count > 0 && index < topic.Partitions.Length; index++)
        {
            if (_awaitingSpace.Remove((topic.Id, index)))
            {
                DeleteLog(new TopicPartition(topic.Name, index));
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Opening the log of {Partition} waits for disk space: {Reason}")]
    private partial void LogWithoutSpace(TopicPartition partition, string reason);
}
