using Compat.Log;
using Compat.Log.Checkpoints;
using Compat.Log.Configuration;
using Compat.Log.Damage;
using Compat.Platform;
using Compat.Replication.Brokers;
using Compat.Replication.Metadata;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Recovery;

/// <summary>
/// Keeps the <see cref="LastRun"/> of this process true at every moment. A topic leaves the record before its logs stop flushing. It enters
/// the record in the background, once its logs flush and their earlier records are on disk. Add it to the loader after the replicas.
/// </summary>
/// <param name="brokerId">node.id.</param>
/// <param name="incarnationId">The id of this process.</param>
/// <param name="logs">The logs.</param>
/// <param name="topicDefaults">The settings of a topic that has none of its own.</param>
/// <param name="time">For pauses.</param>
/// <param name="logger">Says what an unclean stop may have lost.</param>
internal sealed partial class RunRecorder(int brokerId, Uuid incarnationId, LogManager logs, Func<LogConfig> topicDefaults, TimeProvider time, ILogger logger)
    : IMetadataPublisher, IAsyncDisposable
{
    private const int MaxNamedTopics = 5;

    private readonly Lock _lock = new();
    private readonly RequestLoop _loop = new(time);
    private readonly Dictionary<string, bool> _flushesByTopic = [];
    private bool _isRegistered;
    private bool _hasDroppedPrevious;
    private volatile bool _isPreviousLatest;

    // Null until the broker is unfenced.
    private long? _brokerEpoch;

    // Null while the files have no record of this run, or may differ.
    private FlushedTopics? _stored;

    // Counts the changes that make a running round void.
    private int _changes;

    /// <summary>The record that the directories had at the start.</summary>
    public LastRun? Previous { get; } = logs.ReadLastRun();

    private static Backoff FlushPauses => Backoff.FromMilliseconds(2, 1_000);

    private static TimeSpan WriteRetry => TimeSpan.FromSeconds(1);

    /// <summary>Whether the previous process flushed each step of a transaction in a topic before the next one. False until this one has registered.</summary>
    public bool HasFlushedTransactions(string topic) => _isPreviousLatest && Previous is { IsOfEarlierRelease: false } run && run.Flushed.Contains(topic);

    /// <summary>Must see the settings of a topic before any of its logs gets them. It returns them.</summary>
    public LogConfig Observe(string topic, LogConfig config)
    {
        bool flushes = Flushes(config);
        lock (_lock)
        {
            if (_flushesByTopic.TryGetValue(topic, out bool flushed) && flushed == flushes)
            {
                return config;
            }

            _flushesByTopic[topic] = flushes;
            _changes++;
            if (!flushes && _brokerEpoch is not null && _stored?.Contains(topic) != false)
            {
                Revoke();
            }
        }

        _loop.Wake();
        return config;
    }

    /// <inheritdoc/>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        lock (_lock)
        {
            foreach (TopicImage topic in (delta.Topics?.Deleted ?? []).Where(topic => !image.Topics.TryGet(topic.Name, out _)))
            {
                _flushesByTopic.Remove(topic.Name);
            }

            if (_brokerEpoch is null)
            {
                FollowStart(delta, image);
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    private static bool Flushes(LogConfig config) => config.FlushMessages == 1;

    private void FollowStart(MetadataDelta delta, MetadataImage image)
    {
        if (!image.Cluster.TryGetBroker(brokerId, out BrokerRegistration? self) || self.IncarnationId != incarnationId)
        {
            DropPreviousIfRepaired();
            return;
        }

        if (!_isRegistered)
        {
            _isRegistered = true;
            _isPreviousLatest = Previous is not null && Previous.BrokerEpoch == delta.ReplacedEpochOf(brokerId);
            WarnOfUnflushedRun();
        }

        // The broker stays fenced until the controller knows of its losses, which the next start may not find again.
        if (self.Fenced)
        {
            return;
        }

        _brokerEpoch = self.Epoch;
        if (_flushesByTopic.ContainsValue(false))
        {
            Revoke();
        }

        _loop.Start("run record", RecordAsync);
    }

    // If this process ends before it registers, the next one takes a repaired log for a whole one.
    private void DropPreviousIfRepaired()
    {
        if (Previous is not null && !_hasDroppedPrevious && logs.Logs.Any(log => log.LoadReport.IsNew || log.LoadReport.Loss != LogLoss.None))
        {
            _hasDroppedPrevious = true;
            logs.DeleteLastRun();
        }
    }

    private void WarnOfUnflushedRun()
    {
        if (Previous is not { } run || !_isPreviousLatest || run.BrokerEpoch == logs.PreviousBrokerEpoch)
        {
            return;
        }

        string[] topics = [.. _flushesByTopic.Keys.Where(topic => !run.Flushed.Contains(topic)).OrderBy(TopicName.IsInternal).ThenBy(topic => topic, StringComparer.Ordinal)];
        if (topics.Length > 0)
        {
            string others = topics.Length > MaxNamedTopics ? $" and {topics.Length - MaxNamedTopics} more" : "";
            LogUnflushedRun(string.Join(", ", topics.Take(MaxNamedTopics)) + others);
        }
    }

    // All topics leave, so that a change of the broker's default costs one write here. The next round restores the others.
    private void Revoke()
    {
        if (!logs.TryWriteLastRun(new LastRun(_brokerEpoch!.Value, FlushedTopics.None)))
        {
            logs.DeleteLastRun();
        }

        _stored = FlushedTopics.None;
    }

    private async Task<TimeSpan> RecordAsync(CancellationToken stopping)
    {
        // The first round would otherwise run on the thread that applies the metadata, and delay the start by two flushes.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        bool hasUnlisted = Flushes(topicDefaults());
        FlushedTopics wanted;
        FlushedTopics stored;
        int changes;
        lock (_lock)
        {
            wanted = new FlushedTopics(hasUnlisted, _flushesByTopic.Where(each => each.Value != hasUnlisted).Select(each => each.Key).ToHashSet());
            if (wanted.IsSameAs(_stored))
            {
                return Timeout.InfiniteTimeSpan;
            }

            stored = _stored ?? FlushedTopics.None;
            changes = _changes;
        }

        await FlushAsync([.. logs.Logs.Where(log => wanted.Contains(log.TopicPartition.Topic) && !stored.Contains(log.TopicPartition.Topic))], changes, stopping)
            .ConfigureAwait(false);
        lock (_lock)
        {
            if (changes != _changes)
            {
                return TimeSpan.Zero;
            }

            _stored = logs.TryWriteLastRun(new LastRun(_brokerEpoch!.Value, wanted)) ? wanted : null;
            return _stored is null ? WriteRetry : Timeout.InfiniteTimeSpan;
        }
    }

    /// <summary>Waits until the logs have flushed what they may have acknowledged without a flush, or until the round is void.</summary>
    private async Task FlushAsync(List<PartitionLog> waiting, int changes, CancellationToken stopping)
    {
        Dictionary<PartitionLog, long> ends = [];
        for (int attempt = 1; Volatile.Read(ref _changes) == changes; attempt++)
        {
            waiting.RemoveAll(IsDone);
            if (waiting.Count == 0)
            {
                return;
            }

            waiting.ForEach(log => log.RequestFlush());
            await Task.Delay(FlushPauses.After(attempt), time, stopping).ConfigureAwait(false);
        }

        bool IsDone(PartitionLog log)
        {
            // The log was deleted, or its directory is offline and gets no record.
            if (!logs.TryGet(log.TopicPartition, out PartitionLog? current) || current != log)
            {
                return true;
            }

            // A log gets its settings a moment after they were observed.
            if (!Flushes(log.Config))
            {
                return false;
            }

            ends.TryAdd(log, log.LogEndOffset);
            return log.RecoveryPoint >= Math.Min(ends[log], log.LogEndOffset);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "This broker did not stop cleanly, and its last run acknowledged without flushing for {Topics}. "
        + "If the machine lost power or its operating system crashed, the latest records of these topics may be missing here. If only the process ended, none are")]
    private partial void LogUnflushedRun(string topics);
}
