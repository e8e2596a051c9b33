using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Consuming;

/// <summary>
/// A member of a share group, with one share session per leader. It asks a leader for more only after the caller has finished that leader's previous
/// records, so no record waits here while its lock runs out.
/// </summary>
public sealed class ShareConsumer
{
    private const int CloseEpoch = -1;

    private readonly KafkaClient _client;
    private readonly ConsumerOptions _options;
    private readonly Member _member;
    private readonly LongPollChannel _channel;
    private readonly Dictionary<int, Session> _sessions = [];
    private readonly Queue<AcquiredRecords> _ready = [];
    private HashSet<TopicPartition> _assigned = [];
    private PeerResult<ShareFetchResponse>? _current;
    private int _failures;
    private bool _hasWarned;

    /// <summary>Creates a consumer that joins its group at the first read.</summary>
    public ShareConsumer(KafkaClient client, ConsumerOptions options, string topic, Random random)
    {
        _client = client;
        _options = options;
        _channel = new LongPollChannel(client);
        _member = new HeartbeatMember(client, options, new Subscription(topic), Uuid.Create(random), HeartbeatProtocol.Share);
    }

    /// <summary>Waits for the next records, which are valid until the next call.</summary>
    /// <exception cref="KafkaException">A fatal error. Temporary errors are retried without a limit.</exception>
    public async Task<AcquiredRecords> ReadAsync(CancellationToken cancellation)
    {
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            await _member.ApplyChangeAsync(ApplyAsync);
            if (_ready.TryDequeue(out AcquiredRecords? records))
            {
                return records;
            }

            try
            {
                await FetchAsync(cancellation);
            }
            catch (KafkaException e) when (IsTemporary(e.Error))
            {
                if (e.Error == ErrorCode.UnknownServerError && !_hasWarned)
                {
                    _hasWarned = true;
                    _options.Warn($"A fetch failed and is retried: {e.Message}");
                }

                foreach (TopicPartition partition in _assigned)
                {
                    _client.Metadata.Invalidate(partition.Topic);
                }

                await Task.Delay(_client.Options.Backoff.After(++_failures), _client.Time, cancellation);
            }
        }
    }

    /// <summary>Sends the acknowledgements for the last records that were read.</summary>
    /// <returns>Null, or why they failed. The broker then delivers the records again.</returns>
    public async Task<string?> AcknowledgeAsync(AcquiredRecords records)
    {
        if (records.Acknowledgements.Count == 0)
        {
            return null;
        }

        Session session = _sessions[records.Leader];
        var partition = new ShareAcknowledgeRequest.AcknowledgePartition
        {
            PartitionIndex = records.Records.Partition.Partition,
            AcknowledgementBatches = records.Acknowledgements,
        };
        try
        {
            ShareAcknowledgeResponse response = await SendAsync(
                session, session.Epoch, [new() { TopicId = records.TopicId, Partitions = [partition] }], CancellationToken.None);
            KafkaException.ThrowIfError(response.ErrorCode, $"broker {session.Leader}", response.ErrorMessage);
            session.Advance();
            if (response.Responses is [{ Partitions: [{ ErrorCode: not ErrorCode.None } failed] }])
            {
                return failed.ErrorMessage ?? failed.ErrorCode.Message();
            }

            return null;
        }
        catch (KafkaException e)
        {
            _ready.Clear();
            session.Reset();
            return e.Message;
        }
    }

    /// <summary>Closes the sessions, which releases the records that were not acknowledged, and leaves the group.</summary>
    public async Task CloseAsync(TimeSpan limit)
    {
        // After a failure the broker does the same when the locks and the session expire.
        using var deadline = new CancellationTokenSource(limit, _client.Time);
        IEnumerable<Task> closing = _sessions.Values.Where(session => session.Epoch > 0 || session.Fetch is not null)
            .Select(session => SendAsync(session, CloseEpoch, [], deadline.Token));
        await Task.WhenAll(closing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _member.CloseAsync(deadline.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _channel.DisposeAsync();
    }

    // Apache Kafka returns UNKNOWN_SERVER_ERROR while it cannot read a partition's share state.
    private static bool IsTemporary(ErrorCode error) => error.IsRetriable() || error == ErrorCode.UnknownServerError;

    private Task ApplyAsync(Assignment assignment)
    {
        _assigned = assignment.Partitions;
        return Task.CompletedTask;
    }

    private async Task<ShareAcknowledgeResponse> SendAsync(
        Session session, int epoch, List<ShareAcknowledgeRequest.AcknowledgeTopic> topics, CancellationToken cancellation)
    {
        var request = new ShareAcknowledgeRequest
        {
            GroupId = _options.GroupId,
            MemberId = _member.Id,
            ShareSessionEpoch = epoch,
            Topics = topics,
        };
        return (await _channel.SendAsync(new Destination.Broker(session.Leader), _client.Request(request), cancellation)).Response;
    }

    private async Task FetchAsync(CancellationToken cancellation)
    {
        _current?.Dispose();
        await StartFetchesAsync(cancellation);
        using var wake = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _member.Changed);
        Task woken = Task.Delay(Timeout.InfiniteTimeSpan, _client.Time, wake.Token);
        Task[] events = [woken, .. _sessions.Values.Select(session => session.Fetch).OfType<Task>()];
        if (events.Length == 1 && _assigned.Count > 0)
        {
            throw new KafkaException(ErrorCode.LeaderNotAvailable, "no assigned partition has a leader");
        }

        await Task.WhenAny(events);
        if (_sessions.Values.Where(session => session.Fetch is { IsCompleted: true }).MinBy(session => session.SentAt) is { } answered)
        {
            await ReceiveAsync(answered);
        }
    }

    private async Task StartFetchesAsync(CancellationToken cancellation)
    {
        List<Source> sources = [];
        foreach (TopicPartition partition in _assigned)
        {
            TopicMetadata topic = await _client.WaitForTopicAsync(partition.Topic, create: false, cancellation);
            if (topic.LeaderOf(partition.Partition) is { } leader)
            {
                _sessions.TryAdd(leader, new Session(leader));
                sources.Add(new Source(partition, topic.Id, leader));
            }
            else
            {
                _client.Metadata.Invalidate(partition.Topic);
            }
        }

        foreach (Session session in _sessions.Values.Where(session => session.Fetch is null))
        {
            List<Source> wanted = sources.FindAll(source => source.Leader == session.Leader);
            if (wanted.Count > 0 || session.Sources.Count > 0)
            {
                StartFetch(session, wanted);
            }
        }
    }

    private void StartFetch(Session session, List<Source> wanted)
    {
        var request = new ShareFetchRequest
        {
            GroupId = _options.GroupId,
            MemberId = _member.Id,
            ShareSessionEpoch = session.Epoch,
            MaxWaitMs = _options.Reader.MaxWaitMs,
            MinBytes = _options.Reader.MinBytes,
            MaxBytes = _options.Reader.MaxBytes,
            MaxRecords = _options.MaxPollRecords,
            BatchSize = _options.MaxPollRecords,
        };
        foreach (Source source in wanted.Except(session.Sources))
        {
            if (request.Topics.LastOrDefault()?.TopicId != source.TopicId)
            {
                request.Topics.Add(new() { TopicId = source.TopicId });
            }

            request.Topics[^1].Partitions.Add(new() { PartitionIndex = source.Partition.Partition });
        }

        foreach (Source source in session.Sources.Except(wanted))
        {
            request.ForgottenTopicsData.Add(new() { TopicId = source.TopicId, Partitions = [source.Partition.Partition] });
        }

        PeerRequest<ShareFetchResponse> fetch =
            _client.Request(request) with { Timeout = _client.Options.RequestTimeout + TimeSpan.FromMilliseconds(request.MaxWaitMs) };
        session.Sources = wanted;
        session.SentAt = _client.Time.GetTimestamp();
        session.Fetch = _channel.SendAsync(new Destination.Broker(session.Leader), fetch, CancellationToken.None);
    }

    private async Task ReceiveAsync(Session session)
    {
        try
        {
            _current = await session.Fetch!;
            KafkaException.ThrowIfError(_current.Response.ErrorCode, $"broker {session.Leader}", _current.Response.ErrorMessage);
            session.Advance();
        }
        catch (KafkaException)
        {
            session.Reset();
            throw;
        }

        KafkaException? failure = null;
        foreach (ShareFetchResponse.ShareFetchableTopicResponse topic in _current.Response.Responses)
        {
            foreach (ShareFetchResponse.PartitionData data in topic.Partitions)
            {
                Source? source =
                    session.Sources.Find(each => each.TopicId == topic.TopicId && each.Partition.Partition == data.PartitionIndex);
                if (source is not null && data.ErrorCode != ErrorCode.None)
                {
                    if (failure is null || IsTemporary(failure.Error))
                    {
                        failure = KafkaException.Of(source.Partition, data.ErrorCode, data.ErrorMessage);
                    }
                }
                else if (source is not null && data.AcquiredRecords.Count > 0)
                {
                    _ready.Enqueue(new AcquiredRecords(session.Leader, source.Partition, source.TopicId, data));
                }
            }
        }

        if (failure is not null)
        {
            throw failure;
        }

        _failures = 0;
    }

    private sealed record Source(TopicPartition Partition, Uuid TopicId, int Leader);

    private sealed class Session(int leader)
    {
        public int Leader => leader;

        public int Epoch { get; private set; }

        public List<Source> Sources { get; set; } = [];

        public Task<PeerResult<ShareFetchResponse>>? Fetch { get; set; }

        public long SentAt { get; set; }

        public void Advance()
        {
            Epoch = Epoch == int.MaxValue ? 1 : Epoch + 1;
            Fetch = null;
        }

        public void Reset()
        {
            Epoch = 0;
            Fetch = null;
            Sources = [];
        }
    }
}
