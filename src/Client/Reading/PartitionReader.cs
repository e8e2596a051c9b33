using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Reading;

/// <summary>
/// Reads assigned partitions, with one request per leader. The next request is already in flight while the caller works on a response. It
/// has no thread of its own and is not thread-safe.
/// </summary>
public sealed class PartitionReader(KafkaClient client, ReaderOptions options) : IAsyncDisposable
{
    private readonly BrokerChannels _channels = client.OpenChannels();
    private readonly Dictionary<TopicPartition, FetchPosition> _positions = [];
    private readonly Dictionary<int, Fetch> _fetches = [];
    private readonly Queue<(FetchPosition Position, FetchedRecords? Records, KafkaException? Error)> _ready = [];
    private PeerResult<FetchResponse>? _current;
    private long _responses;

    /// <summary>The partition whose error the last read has thrown.</summary>
    internal TopicPartition? FailedPartition { get; private set; }

    /// <summary>Starts to read a partition, or seeks in it.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="offset">An offset, <see cref="OffsetRequests.Earliest"/> or <see cref="OffsetRequests.Latest"/>.</param>
    public void Assign(TopicPartition partition, long offset) => _positions[partition] = new FetchPosition(partition, offset);

    /// <summary>Stops reading a partition and discards its prefetched records.</summary>
    public void Unassign(TopicPartition partition) => _positions.Remove(partition);

    /// <summary>
    /// The next records of one partition, valid until the next call. A partition without new records yields an empty result after
    /// <see cref="ReaderOptions.MaxWaitMs"/>, which still reports its end. A cancelled call loses nothing.
    /// </summary>
    /// <exception cref="KafkaException">A partition has a fatal error or has failed until the deadline. It stays assigned.</exception>
    public async ValueTask<FetchedRecords> ReadAsync(CancellationToken cancellation = default)
    {
        FailedPartition = null;
        while (true)
        {
            while (_ready.TryDequeue(out (FetchPosition Position, FetchedRecords? Records, KafkaException? Error) next))
            {
                if (IsAssigned(next.Position))
                {
                    FailedPartition = next.Error is null ? null : next.Position.Partition;
                    return next.Records ?? throw next.Error!;
                }
            }

            _current?.Dispose();
            if (_positions.Count == 0)
            {
                throw new InvalidOperationException("No partition is assigned.");
            }

            TimeSpan untilRetry = await StartFetchesAsync(cancellation);
            if (_ready.Count == 0 && await NextResponseAsync(untilRetry, cancellation) is { } fetch)
            {
                await ReceiveAsync(fetch);

                // Prefetching uses only cached metadata, because a lookup would delay the records that are ready.
                SendFetches(topic => client.Metadata.Topic(topic));
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        _current?.Dispose();
        return _channels.DisposeAsync();
    }

    private bool IsAssigned(FetchPosition position) => _positions.GetValueOrDefault(position.Partition) == position;

    private List<FetchPosition> DuePositions()
    {
        long now = client.Time.GetTimestamp();
        return [.. _positions.Values.Where(position => !position.IsFetching && (position.Failures.Count == 0 || position.Failures.RetryAt <= now))];
    }

    /// <summary>Looks up missing leaders and offsets, sends the fetches, and returns the time until the next retry.</summary>
    private async Task<TimeSpan> StartFetchesAsync(CancellationToken cancellation)
    {
        List<FetchPosition> due = DuePositions();
        try
        {
            Dictionary<string, TopicMetadata> topics = await client.TopicsOnceAsync(due.Select(position => position.Partition), cancellation);
            foreach (FetchPosition position in due.Where(position => topics[position.Partition.Topic].LeaderOf(position.Partition.Partition) is null).ToList())
            {
                due.Remove(position);
                Fail(position, KafkaException.Of(position.Partition, topics[position.Partition.Topic].ErrorOf(position.Partition.Partition)));
            }

            await ResolveOffsetsAsync(due, cancellation);
            SendFetches(topics.GetValueOrDefault);
        }
        catch (KafkaException e)
        {
            due.ForEach(position => Fail(position, e));
        }

        // A partition whose leader is busy continues with that leader's response.
        long now = client.Time.GetTimestamp();
        long retryAt = _positions.Values.Select(position => position.Failures.RetryAt).Where(at => at > now).DefaultIfEmpty(now).Min();
        return retryAt > now || _fetches.Count == 0 ? client.Time.GetElapsedTime(now, retryAt) + TimeSpan.FromMilliseconds(1) : Timeout.InfiniteTimeSpan;
    }

    private async Task ResolveOffsetsAsync(List<FetchPosition> positions, CancellationToken cancellation)
    {
        foreach (IGrouping<long, FetchPosition> unresolved in positions.Where(position => position.Offset < 0).ToLookup(position => position.Offset))
        {
            var found = await client.ListOffsetsAsync(unresolved.Select(position => position.Partition), unresolved.Key, options.ReadCommitted, cancellation);
            foreach (FetchPosition position in unresolved)
            {
                if (found[position.Partition] is { Error: ErrorCode.None, Value: { } value })
                {
                    position.Offset = value.Offset;
                }
                else
                {
                    Fail(position, KafkaException.Of(position.Partition, found[position.Partition].Error));
                }
            }
        }
    }

    private void SendFetches(Func<string, TopicMetadata?> topicOf)
    {
        var byLeader = new Dictionary<int, List<FetchPosition>>();
        foreach (FetchPosition position in DuePositions().Where(position => position.Offset >= 0).OrderBy(position => position.LastServed))
        {
            if (topicOf(position.Partition.Topic) is { } topic && topic.LeaderOf(position.Partition.Partition) is { } leader && !_fetches.ContainsKey(leader))
            {
                (position.LeaderEpoch, position.IsFetching) = (topic.Partitions[position.Partition.Partition].LeaderEpoch, true);
                byLeader.TryAdd(leader, []);
                byLeader[leader].Add(position);
            }
        }

        foreach ((int leader, List<FetchPosition> positions) in byLeader)
        {
            _fetches[leader] = new Fetch(leader, positions, client.ExchangeAsync(_channels, leader, options.RequestFor(client, positions), CancellationToken.None));
        }
    }

    /// <summary>The oldest completed fetch; null if the time is up first.</summary>
    private async Task<Fetch?> NextResponseAsync(TimeSpan limit, CancellationToken cancellation)
    {
        Task any = _fetches.Count == 0 ? new TaskCompletionSource().Task : Task.WhenAny(_fetches.Values.Select(fetch => fetch.Answer));
        await any.WaitAsync(limit, client.Time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        cancellation.ThrowIfCancellationRequested();
        return _fetches.Values.Where(fetch => fetch.Answer.IsCompleted).MinBy(fetch => fetch.Positions[0].LastServed);
    }

    private async Task ReceiveAsync(Fetch fetch)
    {
        _fetches.Remove(fetch.Leader);
        _responses++;
        fetch.Positions.ForEach(position => position.IsFetching = false);
        try
        {
            _current = await fetch.Answer;
            KafkaException.ThrowIfError(_current.Response.ErrorCode, $"broker {fetch.Leader}");
        }
        catch (KafkaException e)
        {
            fetch.Positions.ForEach(position => Fail(position, e));
            return;
        }

        Dictionary<TopicPartition, FetchResponse.PartitionData> parts = FetchedRecords.PartsOf(_current.Response);
        foreach (FetchPosition position in fetch.Positions)
        {
            if (parts.TryGetValue(position.Partition, out FetchResponse.PartitionData? data))
            {
                Receive(position, data);
            }
        }
    }

    private void Receive(FetchPosition position, FetchResponse.PartitionData data)
    {
        long truncatedAt = data.DivergingEpoch.EndOffset;
        if (options.ResetTo is { } reset && (truncatedAt >= 0 || data.ErrorCode == ErrorCode.OffsetOutOfRange))
        {
            if (IsAssigned(position))
            {
                options.OnReset?.Invoke(position.Partition, position.Offset);
            }

            (position.Offset, position.LastEpoch) = (truncatedAt >= 0 ? Math.Min(truncatedAt, position.Offset) : reset, -1);
        }
        else if (truncatedAt >= 0)
        {
            Fail(position, KafkaException.Of(position.Partition, ErrorCode.OffsetOutOfRange, $"the log was truncated at offset {truncatedAt}, and the reader is at {position.Offset}"));
        }
        else if (data.ErrorCode != ErrorCode.None)
        {
            Fail(position, KafkaException.Of(position.Partition, data.ErrorCode));
        }
        else
        {
            Accept(position, data);
        }
    }

    private void Accept(FetchPosition position, FetchResponse.PartitionData data)
    {
        try
        {
            var records = new FetchedRecords(position.Partition, position.Offset, data);
            position.LastServed = records.NextOffset > position.Offset ? _responses : position.LastServed;
            (position.Offset, position.LastEpoch, position.Failures) = (records.NextOffset, records.LastEpoch ?? position.LastEpoch, default);
            _ready.Enqueue((position, records, null));
        }
        catch (Exception e) when (e is KafkaException or WireFormatException)
        {
            Fail(position, e as KafkaException ?? KafkaException.Of(position.Partition, ErrorCode.InvalidRecord, e.Message));
        }
    }

    /// <summary>Schedules another attempt. The caller gets the error if it is fatal or has lasted until the deadline.</summary>
    private void Fail(FetchPosition position, KafkaException error)
    {
        long now = client.Time.GetTimestamp();
        (int count, long since) = (position.Failures.Count + 1, position.Failures.Count == 0 ? now : position.Failures.Since);
        TimeSpan delay = client.Options.Backoff.After(count);
        if (error.Error.IsRetriable() && client.Time.GetElapsedTime(since, now) < client.Options.Timeout)
        {
            client.NoteRetry(error);
        }
        else
        {
            _ready.Enqueue((position, null, error.Error.IsRetriable() ? error.TimedOut(client.Options.Timeout) : error));
            since = now;
        }

        client.Metadata.Invalidate(position.Partition.Topic);
        position.Failures = (count, since, now + (long)(delay.TotalSeconds * client.Time.TimestampFrequency));
    }

    private sealed record Fetch(int Leader, List<FetchPosition> Positions, Task<PeerResult<FetchResponse>> Answer);
}
