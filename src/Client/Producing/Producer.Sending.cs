using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Producing;

/// <summary>The loop that sends batches and reports their outcome.</summary>
public sealed partial class Producer
{
    // Later versions add partitions to a transaction implicitly, and then name topics by id only.
    private const short LastExplicitProduce = 11;

    private readonly Dictionary<int, int> _inFlight = [];
    private volatile TaskCompletionSource _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isClosed;
    private int _rotation;

    private async Task RunAsync(Task started)
    {
        await started;
        while (true)
        {
            // It is replaced before the state is read, so that no change is missed.
            Task woken = (_wake = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            if (Settle())
            {
                return;
            }

            (List<PartitionQueue> due, TimeSpan wait) = FindDue();
            if (due.Count == 0 || !await TrySendAsync(due))
            {
                await woken.WaitAsync(wait, _client.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            }
        }
    }

    /// <summary>Reports the batches whose outcome is final. Returns true when the producer has ended.</summary>
    private bool Settle()
    {
        List<ProducerBatch> done = [];
        bool hasEnded;
        lock (_gate)
        {
            foreach (PartitionQueue queue in _active)
            {
                ProducerIdentity? identity = queue.Identity;
                _bufferedBytes += queue.Settle(done, FinalErrorOf, mayChangeIdentity: !IsTransactional, _options.SplitsBatches);
                if (!IsTransactional && queue.Identity is null && identity == _session.Identity)
                {
                    _session.Identity = null;
                }
            }

            _active.RemoveAll(queue => queue.Batches.Count == 0);
            hasEnded = _isClosed && _active.Count == 0;
            if (done.Find(batch => batch.Error is not null) is { } failed)
            {
                // In a transaction, the other partitions fail with it.
                _error ??= failed.Error;
                _wake.TrySetResult();
            }
        }

        // A flush ends only after the callbacks have run.
        done.ForEach(batch => batch.Complete());
        if (done.Count > 0)
        {
            lock (_gate)
            {
                _bufferedBytes -= done.Sum(batch => (long)batch.Size);
                Interlocked.Exchange(ref _progress, null)?.SetResult();
            }
        }

        return hasEnded;
    }

    private KafkaException? FinalErrorOf(ProducerBatch batch)
    {
        if (_isClosed)
        {
            const string Closed = "the producer was closed before the record was delivered";
            return KafkaException.Of(batch.Queue.Partition, ErrorCode.RequestTimedOut, Closed);
        }

        if (IsTransactional && _error is not null)
        {
            return _error;
        }

        if ((batch.Error ?? batch.Queue.Obstacle) is not { } error)
        {
            return null;
        }

        if (!error.Error.IsRetriable() || (_options.Acks == 0 && batch.IsInDoubt))
        {
            return error;
        }

        return UnthrottledTimeSince(batch.CreatedAt) >= _options.DeliveryTimeout ? error.TimedOut(_options.DeliveryTimeout) : null;
    }

    /// <summary>The queues with a batch to send now, and the time until the next linger or backoff ends.</summary>
    private (List<PartitionQueue> Due, TimeSpan Wait) FindDue()
    {
        List<PartitionQueue> due = [];
        TimeSpan wait = TimeSpan.MaxValue;
        lock (_gate)
        {
            // The start rotates, so that no partition waits behind the others for a free request.
            _rotation = _active.Count == 0 ? 0 : (_rotation + 1) % _active.Count;
            for (int i = 0; i < _active.Count; i++)
            {
                PartitionQueue queue = _active[(_rotation + i) % _active.Count];
                if (queue.Next() is not { } batch || FinalErrorOf(batch) is not null)
                {
                    continue;
                }

                TimeSpan left = queue.Failures.Count > 0 ? _client.Options.Backoff.After(queue.Failures.Count) - _client.Time.GetElapsedTime(queue.Failures.At)
                    : batch.IsSealed || batch != queue.Batches[^1] || _progress is not null ? TimeSpan.Zero
                    : _options.Linger - _client.Time.GetElapsedTime(batch.CreatedAt);
                if (left <= TimeSpan.Zero)
                {
                    due.Add(queue);
                }
                else if (left < wait)
                {
                    wait = left;
                }
            }
        }

        return (due, wait == TimeSpan.MaxValue ? Timeout.InfiniteTimeSpan : TimeSpan.FromMilliseconds(Math.Ceiling(wait.TotalMilliseconds)));
    }

    /// <summary>Sends the next batch of each queue. Returns false if nothing changed because the leaders are busy.</summary>
    private async Task<bool> TrySendAsync(List<PartitionQueue> due)
    {
        try
        {
            Dictionary<string, TopicMetadata> topics = await _client.TopicsOnceAsync(due.Select(queue => queue.Partition), _closed.Token);
            if (IsIdempotent && _session.Identity is null && due.Exists(queue => queue.Identity is null))
            {
                await _session.InitializeOnceAsync(_closed.Token);
            }

            if (IsTransactional && due.Select(queue => queue.Partition).Where(partition => !_session.Contains(partition)).ToList() is [_, ..] added)
            {
                await _session.AddOnceAsync(added, _closed.Token);
            }

            Dictionary<int, List<ProducerBatch>> requests = Take(due, topics, out bool hasFailed);
            foreach ((int leader, List<ProducerBatch> batches) in requests)
            {
                _ = DeliverAsync(leader, batches);
            }

            return requests.Count > 0 || hasFailed;
        }
        catch (Exception e)
        {
            // The loop must survive any failure, or a flush would never end.
            lock (_gate)
            {
                due.ForEach(queue => Delay(queue, AsKafkaException(e)));
            }

            return true;
        }
    }

    private Dictionary<int, List<ProducerBatch>> Take(List<PartitionQueue> due, Dictionary<string, TopicMetadata> topics, out bool hasFailed)
    {
        var requests = new Dictionary<int, List<ProducerBatch>>();
        hasFailed = false;
        lock (_gate)
        {
            foreach (PartitionQueue queue in due)
            {
                TopicMetadata topic = topics[queue.Partition.Topic];
                Learn(topic);
                if (topic.LeaderOf(queue.Partition.Partition) is not { } leader)
                {
                    Delay(queue, KafkaException.Of(queue.Partition, topic.ErrorOf(queue.Partition.Partition)));
                    hasFailed = true;
                }
                else if (queue.Next() is { } batch && FinalErrorOf(batch) is null && HasRoom(requests, leader))
                {
                    queue.Identity ??= _session.Identity;
                    queue.Start(batch);
                    requests[leader].Add(batch);
                }
            }
        }

        return requests;
    }

    /// <summary>Whether the request to a leader takes another batch. It starts that request if the leader has capacity.</summary>
    private bool HasRoom(Dictionary<int, List<ProducerBatch>> requests, int leader)
    {
        if (!requests.ContainsKey(leader) && _inFlight.GetValueOrDefault(leader) < PartitionQueue.MaxInFlight)
        {
            _inFlight[leader] = _inFlight.GetValueOrDefault(leader) + 1;
            requests[leader] = [];
        }

        return requests.TryGetValue(leader, out List<ProducerBatch>? batches) && batches.Sum(batch => (long)batch.Size) < _options.MaxRequestBytes;
    }

    private void Delay(PartitionQueue queue, KafkaException error)
    {
        if (queue.Next() is { } batch)
        {
            queue.Delay(batch, error, _client.Time.GetTimestamp());
            NoteFailure(queue, error);
        }
    }

    private void NoteFailure(PartitionQueue queue, KafkaException error)
    {
        if (error.Error.IsRetriable())
        {
            _client.Metadata.Invalidate(queue.Partition.Topic);
            _client.NoteRetry(error);
        }
    }

    private async Task DeliverAsync(int leader, List<ProducerBatch> batches)
    {
        Dictionary<TopicPartition, ProduceResponse.PartitionProduceResponse> results = [];
        KafkaException? failure = null;
        try
        {
            using PeerResult<ProduceResponse> answer = await _client.ExchangeAsync(null, leader, RequestFor(batches), _closed.Token);
            answer.Response.Responses.ForEach(topic => topic.PartitionResponses.ForEach(result => results[new TopicPartition(topic.Name, result.Index)] = result));

            // A broker also throttles requests that fail, and those must still time out.
            if (answer.Response.ThrottleTimeMs > 0 && results.Values.Any(result => result.ErrorCode == ErrorCode.None))
            {
                NoteThrottle(TimeSpan.FromMilliseconds(answer.Response.ThrottleTimeMs));
            }

            if (_options.Acks == 0)
            {
                (await _client.ExchangeAsync(null, leader, Confirmation(), _closed.Token)).Dispose();
            }
        }
        catch (Exception e)
        {
            failure = AsKafkaException(e);
        }

        lock (_gate)
        {
            _inFlight[leader]--;
            batches.ForEach(batch => Finish(batch, failure, results.GetValueOrDefault(batch.Queue.Partition)));
        }

        _wake.TrySetResult();
    }

    /// <summary>
    /// With acks=0 there is no response, so this request shows when the broker has read the records. That bounds the memory and makes a
    /// flush reliable. The broker cannot announce a throttle either, so the request waits for as long as earlier ones get responses.
    /// </summary>
    private PeerRequest<MetadataResponse> Confirmation()
    {
        PeerRequest<MetadataResponse> request = _client.Request(new MetadataRequest { Topics = [] }, minVersion: 1);
        TimeSpan maxSilence = _options.DeliveryTimeout > request.Timeout ? _options.DeliveryTimeout : request.Timeout;
        return request with { Timeout = Timeout.InfiniteTimeSpan, MaxSilence = maxSilence };
    }

    private void NoteThrottle(TimeSpan pause)
    {
        long end = _client.Time.GetTimestamp() + (long)(pause.TotalSeconds * _client.Time.TimestampFrequency);
        lock (_gate)
        {
            _throttleEndsAt = Math.Max(_throttleEndsAt, end);
        }
    }

    private void Finish(ProducerBatch batch, KafkaException? error, ProduceResponse.PartitionProduceResponse? result)
    {
        ErrorCode code = result?.ErrorCode ?? (_options.Acks == 0 ? ErrorCode.None : ErrorCode.UnknownServerError);
        error ??= code is ErrorCode.None or ErrorCode.DuplicateSequenceNumber ? null : KafkaException.Of(batch.Queue.Partition, code, result?.ErrorMessage);
        batch.Queue.Finish(batch, result?.BaseOffset ?? -1, error, _client.Time.GetTimestamp());
        if (error is not null)
        {
            NoteFailure(batch.Queue, error);
        }
    }

    private PeerRequest<ProduceResponse> RequestFor(List<ProducerBatch> batches)
    {
        TimeSpan timeout = _client.Options.RequestTimeout;
        var request = new ProduceRequest { TransactionalId = _options.TransactionalId, Acks = _options.Acks, TimeoutMs = (int)timeout.TotalMilliseconds };
        foreach (IGrouping<string, ProducerBatch> topic in batches.GroupBy(batch => batch.Queue.Partition.Topic))
        {
            request.TopicData.Add(new()
            {
                Name = topic.Key,
                PartitionData =
                [
                    .. topic.Select(batch => new ProduceRequest.PartitionProduceData { Index = batch.Queue.Partition.Partition, Records = batch.Encode(batch.Queue.Identity, IsTransactional) }),
                ],
            });
        }

        return _client.Request(request, maxVersion: LastExplicitProduce);
    }

    private static KafkaException AsKafkaException(Exception e) => e as KafkaException ?? new KafkaException(ErrorCode.UnknownServerError, e.Message);
}
