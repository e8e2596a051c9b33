using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Operations.Redrive;

/// <summary>
/// Sends dead letters back to their original partitions. Each transaction holds some records and their progress, so that both commit
/// atomically. A run first aborts any transaction that an earlier run left open.
/// </summary>
/// <remarks>
/// Share groups read aborted records by default. So a transaction writes its records last, and as one batch: a refusal then stores none.
/// </remarks>
public sealed class RedriveRun
{
    /// <summary>Well below the default of max.message.bytes.</summary>
    private const int MaxBytes = 512 * 1024;

    // Records wait for others of their partition, because each transaction rewrites a piece of the progress. These limit all partitions.
    private const int MaxWaitingRecords = ProgressPiece.Length;
    private const int MaxWaitingBytes = 16 << 20;

    /// <summary>The number of dead letters remembered to detect duplicates. A new leader may rewrite the last one or two.</summary>
    private const int MaxRemembered = 10_000;

    /// <summary>How many records after the limit are searched for duplicates, which the next run would not recognize.</summary>
    private const int MaxAfterLimit = 16;

    private readonly KafkaClient _client;
    private readonly Producer _producer;
    private readonly RedriveOptions _options;
    private readonly RecordSource _reader;
    private readonly SourceRetention _retention;
    private readonly CancellationToken _cancellation;
    private readonly HashSet<string> _lookedUp = [];
    private readonly SortedDictionary<string, int> _left = new(StringComparer.Ordinal);
    private readonly Dictionary<TopicPartition, WaitingBatch> _waiting = [];
    private readonly HashSet<Identity> _remembered = [];
    private readonly Queue<Identity> _toForget = [];
    private RedriveProgress _progress = null!;
    private int _waitingRecords;
    private int _waitingBytes;
    private long _chosen;
    private long _sent;
    private long _restamped;

    private RedriveRun(KafkaClient client, Producer producer, RedriveOptions options, CancellationToken cancellation)
    {
        _client = client;
        _producer = producer;
        _options = options;
        _reader = new RecordSource(client, cancellation);
        _retention = new SourceRetention(client, cancellation);
        _cancellation = cancellation;
    }

    /// <summary>Sends or lists the selected dead letters. Cancellation takes effect between transactions.</summary>
    /// <exception cref="RedriveException">The topic does not exist, or another run has fenced this one. Committed records stay.</exception>
    /// <exception cref="KafkaException">The cluster is unreachable or rejects a request.</exception>
    public static async Task<RedriveResult> RunAsync(KafkaClient client, RedriveOptions options, CancellationToken cancellation = default)
    {
        // The run limits the size of a transaction itself, and its commit sends the batches.
        await using var producer = new Producer(client, new ProducerOptions
        {
            TransactionalId = options.TransactionalId,
            TransactionTimeout = TimeSpan.FromSeconds(30),
            DeliveryTimeout = options.Timeout,
            Linger = options.Timeout,
            BufferBytes = int.MaxValue,
            BatchBytes = int.MaxValue,
            SplitsBatches = false,
            CreatesTopics = false,
        });
        try
        {
            return await new RedriveRun(client, producer, options, cancellation).RunAsync();
        }
        catch (KafkaException e) when (IsFenced(e.Error))
        {
            throw new RedriveException("another process is sending the same dead letters back, or a transaction timed out; "
                + "committed records stay, and the rest is left for the next run");
        }
    }

    /// <summary>Whether an error means that the transaction no longer belongs to this process.</summary>
    private static bool IsFenced(ErrorCode error) =>
        error is ErrorCode.ProducerFenced or ErrorCode.InvalidProducerEpoch or ErrorCode.InvalidProducerIdMapping
            or ErrorCode.InvalidTxnState or ErrorCode.UnknownProducerId or ErrorCode.OutOfOrderSequenceNumber;

    private async Task<RedriveResult> RunAsync()
    {
        TopicMetadata topic = await FindTopicAsync(_options.Topic) ?? throw new RedriveException($"there is no topic {_options.Topic}");
        if (!_options.IsDryRun)
        {
            if (await FindTopicAsync(RedriveProgress.TopicName) is not null)
            {
                await OtherRuns.WaitAsync(_client, _options, _cancellation);
            }

            await _producer.InitializeAsync(_cancellation);
            await CreateProgressTopicAsync((short)topic.Partitions[0].ReplicaNodes.Count);
        }

        Dictionary<int, long> starts = [], ends = [];
        for (int partition = 0; partition < topic.Partitions.Count; partition++)
        {
            // Records that are dead-lettered again land after this end offset, and are left for the next run.
            TopicPartition place = new(_options.Topic, partition);
            starts[partition] = await _client.ListOffsetAsync(place, OffsetRequests.Earliest);
            ends[partition] = await _client.ListOffsetAsync(place, OffsetRequests.Latest, readCommitted: true);
        }

        await LoadProgressAsync(topic.Id, starts);
        for (int partition = 0; partition < topic.Partitions.Count && _chosen < _options.Limit; partition++)
        {
            await RedriveAsync(partition, starts[partition], ends[partition]);
        }

        await SendWaitingAsync();
        return new RedriveResult(_options.IsDryRun ? _chosen : _sent, _left) { Restamped = _restamped };
    }

    /// <summary>Asks the cluster the first time, because a long-lived client may remember a former topic of this name.</summary>
    private Task<TopicMetadata?> FindTopicAsync(string name)
    {
        if (_lookedUp.Add(name))
        {
            _client.Metadata.Invalidate(name);
        }

        return _client.FindTopicAsync(name);
    }

    private async Task RedriveAsync(int partition, long start, long end)
    {
        int afterLimit = 0;
        await foreach (StoredRecord record in _reader.ReadAsync(new TopicPartition(_options.Topic, partition), start, end))
        {
            bool isAtLimit = _chosen >= _options.Limit;
            afterLimit += isAtLimit ? 1 : 0;
            if (afterLimit > MaxAfterLimit)
            {
                return;
            }

            if (DeadLetter.TryRead(partition, record) is { } letter && !_progress.Contains(letter) && letter.IsChosenBy(_options))
            {
                await (isAtLimit ? MarkIfRepeatedAsync(letter) : TakeAsync(letter));
            }
        }
    }

    private async Task TakeAsync(DeadLetter letter)
    {
        (StoredRecord? original, string? problem) = await RestoreAsync(letter);
        if (original is not null && IsRepeated(letter, original))
        {
            // It counts as sent with the first one.
            await AddAsync(new Chosen(letter, Record: null, IsRestamped: false));
            return;
        }

        if (_options.IsDryRun)
        {
            _options.OnListed?.Invoke(letter, problem);
        }

        if (original is null)
        {
            Leave(problem!);
            return;
        }

        _chosen++;
        long nowMs = _client.Time.GetUtcNow().ToUnixTimeMilliseconds();
        bool expiresSoon = await _retention.ExpiresSoonAsync(letter.Source.Topic, original.Timestamp, nowMs);
        await AddAsync(new Chosen(letter, expiresSoon ? original with { Timestamp = nowMs } : original, expiresSoon));
    }

    private async Task MarkIfRepeatedAsync(DeadLetter letter)
    {
        bool hasKnownSource = _remembered.Any(each => each.Source == letter.Source && each.Offset == letter.SourceOffset);
        if (hasKnownSource && (await RestoreAsync(letter)).Record is { } original && _remembered.Contains(IdentityOf(letter, original)))
        {
            await AddAsync(new Chosen(letter, Record: null, IsRestamped: false));
        }
    }

    private static Identity IdentityOf(DeadLetter letter, StoredRecord original) =>
        new(letter.Group, letter.Source, letter.SourceOffset, original.Timestamp, original.HashContent());

    private bool IsRepeated(DeadLetter letter, StoredRecord original)
    {
        Identity record = IdentityOf(letter, original);
        if (!_remembered.Add(record))
        {
            return true;
        }

        _toForget.Enqueue(record);
        if (_toForget.Count > MaxRemembered)
        {
            _remembered.Remove(_toForget.Dequeue());
        }

        return false;
    }

    private async Task AddAsync(Chosen chosen)
    {
        if (_options.IsDryRun)
        {
            _restamped += chosen.IsRestamped ? 1 : 0;
            return;
        }

        int size = chosen.Record?.Size ?? 0;
        if (_waitingRecords == MaxWaitingRecords || _waitingBytes + size > MaxWaitingBytes)
        {
            await SendWaitingAsync();
        }

        if (!_waiting.TryGetValue(chosen.Letter.Source, out WaitingBatch? batch))
        {
            batch = new WaitingBatch();
            _waiting[chosen.Letter.Source] = batch;
        }
        else if (batch.Letters.Count == _options.TransactionRecords || batch.Bytes + size > MaxBytes)
        {
            await SendAsync([.. batch.Letters]);
            _waitingRecords -= batch.Letters.Count;
            _waitingBytes -= batch.Bytes;
            batch.Letters.Clear();
            batch.Bytes = 0;
        }

        batch.Letters.Add(chosen);
        batch.Bytes += size;
        _waitingRecords++;
        _waitingBytes += size;
    }

    /// <summary>The original record, or why there is none to send.</summary>
    private async Task<(StoredRecord? Record, string? Problem)> RestoreAsync(DeadLetter letter)
    {
        if (_options.MayWrite?.Invoke(letter.Source.Topic) == false)
        {
            return (null, $"you may not write to topic {letter.Source.Topic}");
        }

        if (await FindTopicAsync(letter.Source.Topic) is not { } source)
        {
            return (null, $"there is no topic {letter.Source.Topic}");
        }

        if (!source.Has(letter.Source.Partition))
        {
            return (null, $"there is no partition {letter.Source}");
        }

        // Kafka's copy setting keeps neither headers nor timestamp, so only a dead letter with headers is certainly complete.
        if (letter.Record.Headers.Count == 0 && await FindOriginalAsync(letter) is { } original)
        {
            return (original, null);
        }

        if (letter.HasRecord)
        {
            return (letter.Record, null);
        }

        return (null, "the dead letter has no copy of the record, and its topic no longer has it");
    }

    /// <summary>The record of a dead letter in its topic; null if it is gone, or if the topic was recreated and has another record at that offset.</summary>
    private async Task<StoredRecord?> FindOriginalAsync(DeadLetter letter)
    {
        StoredRecord? found = await _reader.FindAsync(letter.Source, letter.SourceOffset, isOptional: letter.HasRecord);
        if (found?.Offset != letter.SourceOffset || (letter.HasRecord && !found.HasKeyAndValueOf(letter.Record)))
        {
            return null;
        }

        long deadLetteredMs = letter.Record.Timestamp;
        if (found.Timestamp <= deadLetteredMs)
        {
            return found;
        }

        if (found.Timestamp > deadLetteredMs + DeadLetterTimes.ClockSkewMs)
        {
            return null;
        }

        // Either its producer's clock is ahead or the topic is newer than the dead letter. An older record rules out the second.
        long start = await _client.ListOffsetAsync(letter.Source, OffsetRequests.Earliest);
        StoredRecord? first = await _reader.FindAsync(letter.Source, start, isOptional: false);
        return first?.Timestamp <= deadLetteredMs ? found : null;
    }

    private async Task SendWaitingAsync()
    {
        foreach (WaitingBatch batch in _waiting.Values)
        {
            await SendAsync([.. batch.Letters]);
        }

        _waiting.Clear();
        _waitingRecords = 0;
        _waitingBytes = 0;
    }

    /// <summary>Sends records to one partition in one transaction. If the partition rejects them, it bisects down to the rejected record.</summary>
    private async Task SendAsync(Chosen[] letters)
    {
        _cancellation.ThrowIfCancellationRequested();
        string? refusal = await TrySendAsync(letters);
        if (refusal is null)
        {
            foreach ((DeadLetter letter, _, bool isRestamped) in letters.Where(each => each.Record is not null))
            {
                _sent++;
                _restamped += isRestamped ? 1 : 0;
                _options.OnSent?.Invoke(letter);
            }

            return;
        }

        await _producer.AbortAsync();
        if (letters.Length == 1)
        {
            Leave(refusal);
            return;
        }

        await SendAsync(letters[..(letters.Length / 2)]);
        await SendAsync(letters[(letters.Length / 2)..]);
    }

    private async Task<string?> TrySendAsync(Chosen[] letters)
    {
        List<StoredRecord> progress = _progress.With(letters.Select(each => each.Letter));

        // A change of codec would start another batch.
        CompressionType codec = letters.Max(each => each.Record?.Compression ?? CompressionType.None);
        try
        {
            foreach (StoredRecord record in progress)
            {
                // Many pieces would not fit into one batch.
                await _producer.SendAsync(record.For(RedriveProgress.Partition));
                await _producer.FlushAsync();
            }

            foreach ((DeadLetter letter, StoredRecord? record, _) in letters.Where(each => each.Record is not null))
            {
                await _producer.SendAsync((record! with { Compression = codec }).For(letter.Source));
            }

            await _producer.CommitAsync();
        }
        catch (KafkaException e) when (e.Partition is { } partition && !e.Error.IsRetriable() && !IsFenced(e.Error))
        {
            if (partition == RedriveProgress.Partition)
            {
                throw new RedriveException($"the progress cannot be written to {partition}: {e.Error.Message()}");
            }

            return $"{partition}: {e.Error.Message()}";
        }

        progress.ForEach(_progress.Apply);
        return null;
    }

    private void Leave(string reason) => _left[reason] = _left.GetValueOrDefault(reason) + 1;

    private async Task CreateProgressTopicAsync(short replicationFactor)
    {
        if (await FindTopicAsync(RedriveProgress.TopicName) is not null)
        {
            return;
        }

        try
        {
            // This machine's clock may be ahead of what the broker accepts.
            var settings = new Dictionary<string, string> { ["cleanup.policy"] = "compact", ["message.timestamp.type"] = "LogAppendTime" };
            await _client.CreateTopicAsync(RedriveProgress.TopicName, partitions: 1, replicationFactor, settings);
        }
        catch (KafkaException e) when (e.Error == ErrorCode.TopicAlreadyExists)
        {
            // Another run has created it.
        }

        await _client.WaitForTopicAsync(RedriveProgress.TopicName, create: false);
    }

    private async Task LoadProgressAsync(Uuid topicId, Dictionary<int, long> starts)
    {
        _progress = new RedriveProgress(_options.Topic, topicId, starts);
        if (_options.IsDryRun && await FindTopicAsync(RedriveProgress.TopicName) is null)
        {
            return;
        }

        // Read up to the high watermark, not the last stable offset: our records may follow another dead-letter topic's open transaction.
        await _progress.LoadAsync(_reader, await _client.ListOffsetAsync(RedriveProgress.Partition, OffsetRequests.Latest));
    }

    /// <summary>Identifies duplicate dead letters of one record. The location alone is not enough, because a recreated topic reuses offsets.</summary>
    private sealed record Identity(string Group, TopicPartition Source, long Offset, long Timestamp, int ContentHash);

    /// <summary>A dead letter to mark as sent. Its record is null if another dead letter has sent the same one.</summary>
    private sealed record Chosen(DeadLetter Letter, StoredRecord? Record, bool IsRestamped);

    /// <summary>The next transaction of a source partition.</summary>
    private sealed class WaitingBatch
    {
        public List<Chosen> Letters { get; } = [];

        public int Bytes { get; set; }
    }
}
