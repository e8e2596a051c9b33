using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Client.Producing;

/// <summary>
/// Sends records in batches, in order within each partition. It is safe to use from many threads. With a transactional id, the records between two commits
/// or aborts form one transaction, and no record may be sent while a transaction ends.
/// </summary>
public sealed partial class Producer : IAsyncDisposable
{
    private readonly KafkaClient _client;
    private readonly ProducerOptions _options;
    private readonly ProducerSession _session;
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _closed = new();
    private readonly Dictionary<string, TopicQueues> _topics = [];
    private readonly List<PartitionQueue> _active = [];
    private TaskCompletionSource? _progress;
    private Task? _sender;
    private long _bufferedBytes;
    private long _throttleEndsAt = long.MinValue;
    private KafkaException? _error;

    /// <summary>A producer on the client's connections.</summary>
    /// <exception cref="FormatException">The options contradict each other.</exception>
    public Producer(KafkaClient client, ProducerOptions options)
    {
        (_client, _options, _session) = (client, options, new ProducerSession(client, options));
        if (IsTransactional && !IsIdempotent)
        {
            throw new FormatException("transactional.id needs acks=all and enable.idempotence=true");
        }
    }

    private bool IsIdempotent => _options is { IsIdempotent: true, Acks: -1 };

    private bool IsTransactional => _options.TransactionalId is not null;

    /// <summary>Copies a record into its batch. The call completes at once, unless the topic is new to the producer or the buffer is full.</summary>
    /// <param name="record">The record.</param>
    /// <param name="onDelivered">Receives the outcome, in order within a partition. It must not block or throw.</param>
    /// <param name="cancellation">Ends the wait; the record is then not sent.</param>
    /// <exception cref="KafkaException">The partition does not exist, the record is too large, or the transaction has failed.</exception>
    public ValueTask SendAsync(in ProducerRecord record, Action<Delivery>? onDelivered = null, CancellationToken cancellation = default) =>
        TryAppend(record, onDelivered) ? default : SendLaterAsync(record, onDelivered, cancellation);

    /// <summary>Sends one record and waits for its offset.</summary>
    public async Task<Delivery> ProduceAsync(ProducerRecord record, CancellationToken cancellation = default)
    {
        var delivered = new TaskCompletionSource<Delivery>(TaskCreationOptions.RunContinuationsAsynchronously);
        await SendAsync(record, delivered.SetResult, cancellation);
        Delivery delivery = await delivered.Task.WaitAsync(cancellation);
        return delivery.Error is null ? delivery : throw delivery.Error;
    }

    /// <summary>Waits until no record is undelivered.</summary>
    /// <exception cref="KafkaException">The first error since the last flush, or in this transaction.</exception>
    public async Task FlushAsync(CancellationToken cancellation = default)
    {
        await WaitForBufferAsync(0, cancellation);
        if ((IsTransactional ? _error : Interlocked.Exchange(ref _error, null)) is { } error)
        {
            throw error;
        }
    }

    /// <summary>Fences earlier producers with this transactional id and aborts their open transaction. The first record does that too.</summary>
    public async Task InitializeAsync(CancellationToken cancellation = default)
    {
        await WaitForBufferAsync(0, cancellation);
        await _client.RetryAsync(() => _session.InitializeOnceAsync(cancellation), cancellation);
        lock (_gate)
        {
            _topics.Clear();
            _error = null;
        }
    }

    /// <summary>Flushes and commits the transaction. After an error, call <see cref="AbortAsync"/>.</summary>
    public async Task CommitAsync(CancellationToken cancellation = default)
    {
        await FlushAsync(cancellation);
        await _session.EndAsync(commit: true, cancellation);
    }

    /// <summary>Aborts the transaction. It fails if the producer was fenced.</summary>
    public async Task AbortAsync(CancellationToken cancellation = default)
    {
        await WaitForBufferAsync(0, cancellation);
        await _session.EndAsync(commit: false, cancellation);
        if (_error is not null)
        {
            // A failed batch leaves a gap in the sequence, and a new epoch starts all sequences again.
            await InitializeAsync(cancellation);
        }
    }

    /// <summary>The time that counts towards a timeout: since a timestamp, or since the last throttle if that ended later.</summary>
    public TimeSpan UnthrottledTimeSince(long timestamp)
    {
        TimeSpan elapsed = _client.Time.GetElapsedTime(Math.Max(timestamp, Volatile.Read(ref _throttleEndsAt)));
        return elapsed > TimeSpan.Zero ? elapsed : TimeSpan.Zero;
    }

    /// <summary>Stops without a flush. Undelivered records fail.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _isClosed = true;
        }

        await _closed.CancelAsync();
        _wake.TrySetResult();
        await (_sender ?? Task.CompletedTask);
    }

    private async ValueTask SendLaterAsync(ProducerRecord record, Action<Delivery>? onDelivered, CancellationToken cancellation)
    {
        if (record.MaxSize > Math.Min(_options.BufferBytes, int.MaxValue / 2))
        {
            throw new KafkaException(ErrorCode.MessageTooLarge, $"a record of about {record.MaxSize} bytes is larger than buffer.memory");
        }

        do
        {
            TopicMetadata topic = await _client.WaitForTopicAsync(record.Topic, _options.CreatesTopics, cancellation);
            if (record.Partition is { } partition && !topic.Has(partition))
            {
                topic = (await _client.DescribeTopicsAsync([record.Topic], cancellation))[0];
                KafkaException.ThrowIfError(topic.Has(partition) ? ErrorCode.None : ErrorCode.UnknownTopicOrPartition, $"{record.Topic}-{partition}");
            }

            lock (_gate)
            {
                Learn(topic);
            }

            await WaitForBufferAsync(_options.BufferBytes - record.MaxSize, cancellation);
        }
        while (!TryAppend(record, onDelivered));
    }

    private bool TryAppend(in ProducerRecord record, Action<Delivery>? onDelivered)
    {
        long size = record.MaxSize;
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            if (IsTransactional && _error is not null)
            {
                throw _error;
            }

            if (_bufferedBytes + size > _options.BufferBytes || !_topics.TryGetValue(record.Topic, out TopicQueues? topic) || topic.Choose(record, size, _client.Random) is not { } queue)
            {
                return false;
            }

            Compression compression = record.Compression ?? _options.Compression;
            ProducerBatch batch = queue.Batches is [.., { IsSealed: false } last] && last.Size + size <= queue.BatchBytes && last.Compression == compression
                ? last
                : new ProducerBatch(queue, compression, _client.Time.GetTimestamp());
            _bufferedBytes += batch.Append(record, record.Timestamp ?? _client.Time.GetUtcNow().ToUnixTimeMilliseconds(), onDelivered);
            if (batch.Count == 1)
            {
                Enqueue(batch);
            }

            return true;
        }
    }

    private void Enqueue(ProducerBatch batch)
    {
        if (batch.Queue.Batches.Count == 0)
        {
            _active.Add(batch.Queue);
        }

        batch.Queue.Add(batch);
        _sender ??= RunAsync(_wake.Task);
        _wake.TrySetResult();
    }

    private void Learn(TopicMetadata topic)
    {
        if (topic.Partitions.Count > 0)
        {
            _topics.TryAdd(topic.Name, new TopicQueues(_options.BatchBytes));
            _topics[topic.Name].Update(topic);
        }
    }

    /// <summary>Waits until the buffer holds at most the given size. Batches do not linger meanwhile.</summary>
    private async ValueTask WaitForBufferAsync(long bytes, CancellationToken cancellation)
    {
        while (true)
        {
            Task progress;
            lock (_gate)
            {
                if (_bufferedBytes <= bytes)
                {
                    return;
                }

                progress = (_progress ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
                _wake.TrySetResult();
            }

            await progress.WaitAsync(cancellation);
        }
    }
}
