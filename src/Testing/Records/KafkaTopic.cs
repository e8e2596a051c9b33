using System.ComponentModel;
using System.Text;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Replication.Metadata;
using Compat.Testing.Cluster;
using Compat.Testing.Records;
using Compat.Testing.Traffic;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Testing;

/// <summary>A topic as a test sees it. It need not exist yet.</summary>
public sealed partial class KafkaTopic
{
    private const int ByKey = -1;

    private readonly TestKafka _kafka;
    private readonly TopicRange _range;

    internal KafkaTopic(TestKafka kafka, string name)
        : this(kafka, new TopicRange(name))
    {
    }

    private KafkaTopic(TestKafka kafka, TopicRange range)
    {
        _kafka = kafka;
        _range = range;
    }

    /// <summary>Its name.</summary>
    public string Name => _range.Topic;

    private TopicAssertions Assertions => new(_kafka, _range, decodesAll: false);

    /// <summary>A view whose reads and assertions ignore the records that the topic has now. Create it before the action under test.</summary>
    /// <exception cref="InvalidOperationException">No broker is running.</exception>
    /// <exception cref="TimeoutException">A partition has had no leader for 30 seconds.</exception>
    public async Task<KafkaTopic> FromNowAsync() => new(_kafka, _range with { From = await Assertions.FindEndsAsync() });

    /// <summary>A view that reads, checks and writes only one partition.</summary>
    public KafkaTopic InPartition(int partition)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(partition);
        return new(_kafka, _range with { Partition = partition });
    }

    /// <summary>All records that a consumer with <c>isolation.level=read_committed</c> can read now, each partition from its beginning.</summary>
    /// <exception cref="InvalidOperationException">No broker is running.</exception>
    /// <exception cref="TimeoutException">A partition is still unreadable after a wait of 30 seconds for its leader.</exception>
    public async Task<IReadOnlyList<KafkaRecord>> ReadAsync() => (await Assertions.ReadAsync(maxKeptBytes: long.MaxValue)).Kept.ToList();

    /// <inheritdoc cref="ProduceAsync(string?, string?, IEnumerable{KeyValuePair{string, string?}}?, DateTimeOffset?, int)"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<long> ProduceAsync(string? key, string? value, int partition) => ProduceAsync(key, value, headers: null, timestamp: null, partition);

    /// <summary>Appends a record without a client of the test's own.</summary>
    /// <param name="key">The key; null for none.</param>
    /// <param name="value">The value; null for none.</param>
    /// <param name="headers">The headers in their order, for example <c>[new("trace", "1")]</c>, or those of another <see cref="KafkaRecord"/>.</param>
    /// <param name="timestamp">The record's timestamp; by default the current time of <see cref="TestKafka.Clock"/>.</param>
    /// <param name="partition">
    /// The partition. By default the key chooses it, as in the application's earlier records or else as in Confluent.Kafka.
    /// A record without a key goes to partition 0.
    /// </param>
    /// <returns>The offset of the record.</returns>
    /// <exception cref="InvalidOperationException">The topic rejects the record.</exception>
    public Task<long> ProduceAsync(
        string? key, string? value, IEnumerable<KeyValuePair<string, string?>>? headers = null, DateTimeOffset? timestamp = null, int partition = ByKey) =>
        ProduceBytesAsync(BytesOf(key), BytesOf(value), headers, timestamp, partition);

    /// <summary>Appends a binary record, for example one in a serializer's format or one that consumers cannot deserialize.</summary>
    /// <inheritdoc cref="ProduceAsync(string?, string?, IEnumerable{KeyValuePair{string, string?}}?, DateTimeOffset?, int)"/>
    public async Task<long> ProduceBytesAsync(
        byte[]? key, byte[]? value, IEnumerable<KeyValuePair<string, string?>>? headers = null, DateTimeOffset? timestamp = null, int partition = ByKey)
    {
        var record = new ProducerRecord(Name, ProducerRecord.BytesOf(key), ProducerRecord.BytesOf(value))
        {
            Partition = partition == ByKey ? _range.Partition : partition,
            Timestamp = timestamp?.ToUnixTimeMilliseconds(),
            Headers = [.. (headers ?? []).Select(HeaderOf)],
        };
        return (await AppendAsync(record, KeyHash.Crc32)).Offset;
    }

    /// <inheritdoc cref="ShouldReceiveAsync(string?, string?, Func{KafkaRecord, bool}?, TimeSpan?, IEnumerable{KeyValuePair{string, string?}}?)"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<KafkaRecord> ShouldReceiveAsync(string? key, string? value, Func<KafkaRecord, bool>? where, TimeSpan? within) =>
        ShouldReceiveAsync(key, value, where, within, headers: null);

    /// <summary>Waits for an existing or new record. A failure lists the records that did arrive, and the clients' last requests.</summary>
    /// <param name="key">Its key; null matches any.</param>
    /// <param name="value">Its value; null matches any.</param>
    /// <param name="where">An additional condition.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <param name="headers">Headers that it has, for example <c>[new("trace", "1")]</c>. It may have others.</param>
    /// <exception cref="KafkaAssertionException">No such record arrived in time.</exception>
    public Task<KafkaRecord> ShouldReceiveAsync(
        string? key = null, string? value = null, Func<KafkaRecord, bool>? where = null, TimeSpan? within = null, IEnumerable<KeyValuePair<string, string?>>? headers = null) =>
        Assertions.ExpectAsync(WantedRecord.OfText(key, value, where, headers), within);

    /// <summary>Waits for an existing or new record without a value.</summary>
    /// <param name="key">Its key; null matches any.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <exception cref="KafkaAssertionException">No such record arrived in time.</exception>
    public Task<KafkaRecord> ShouldReceiveTombstoneAsync(string? key = null, TimeSpan? within = null) =>
        Assertions.ExpectAsync(new WantedRecord { Key = PayloadPattern.OfText(key), IsTombstone = true }, within);

    /// <summary>Waits until the topic has this many readable records, and fails if it has more.</summary>
    /// <remarks>It also waits a few seconds for a pending retry, a held request or an open transaction, and then adds a warning.</remarks>
    /// <returns>The records. Beyond 32 MB, the list reads them from the topic at its first use, or before a restore, compaction or disposal.</returns>
    /// <param name="records">The number of records.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <exception cref="KafkaAssertionException">It has fewer or more, or a partition cannot be read.</exception>
    public async Task<IReadOnlyList<KafkaRecord>> ShouldHaveAsync(int records, TimeSpan? within = null)
    {
        CountedRecords counted = await Assertions.ExpectCountAsync(records, within);
        if (counted.IsLarge)
        {
            _kafka.LargeCounts.Add(counted);
        }

        return counted;
    }

    /// <inheritdoc cref="ShouldNotReceiveAsync(TimeSpan, string?, string?, Func{KafkaRecord, bool}?, IEnumerable{KeyValuePair{string, string?}}?)"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task ShouldNotReceiveAsync(TimeSpan during, string? key, string? value, Func<KafkaRecord, bool>? where) =>
        ShouldNotReceiveAsync(during, key, value, where, headers: null);

    /// <summary>Checks that no matching record arrives. Choose a duration in which it would certainly have arrived.</summary>
    /// <remarks>
    /// It waits for pending writes as <see cref="ShouldHaveAsync"/> does. A record from those fails the cluster's reset or disposal, unless
    /// the test expects it first. A missing topic or a delayed request adds a warning.
    /// </remarks>
    /// <param name="during">How long to watch.</param>
    /// <param name="key">Its key; null matches any.</param>
    /// <param name="value">Its value; null matches any.</param>
    /// <param name="where">An additional condition.</param>
    /// <param name="headers">Headers that it has. It may have others.</param>
    /// <exception cref="KafkaAssertionException">A matching record exists.</exception>
    /// <exception cref="InvalidOperationException">No broker is running at the end.</exception>
    /// <exception cref="TimeoutException">A partition is still unreadable after a wait of 30 seconds for its leader.</exception>
    public Task ShouldNotReceiveAsync(
        TimeSpan during, string? key = null, string? value = null, Func<KafkaRecord, bool>? where = null, IEnumerable<KeyValuePair<string, string?>>? headers = null) =>
        Assertions.ExpectNoneAsync(WantedRecord.OfText(key, value, where, headers), during);

    /// <inheritdoc/>
    public override string ToString() => Name;

    /// <summary>Appends a record, and creates the topic if it is missing.</summary>
    internal async Task<Delivery> AppendAsync(ProducerRecord record, KeyHash usualHash)
    {
        TopicImage topic = await CreateIfMissingAsync(Math.Max((record.Partition ?? 0) + 1, _kafka.DefaultPartitions));
        int partition = record.Partition ?? await ChoosePartitionAsync(topic, record.Key, usualHash);
        if (partition < 0 || partition >= topic.Partitions.Length)
        {
            throw new InvalidOperationException(Report.NoPartition(_kafka.Client.Image.Topics, Name, partition));
        }

        // The leader is looked up for each record: a former one may be isolated, and would hold the request until its timeout.
        _kafka.Client.Requests.Metadata.Forget(Name);
        var options = new ProducerOptions
        {
            Linger = TimeSpan.Zero,
            DeliveryTimeout = Patience.Default,
            BufferBytes = int.MaxValue,
            CreatesTopics = false,
        };
        await using var producer = new Producer(_kafka.Client.Requests, options);
        long timestamp = record.Timestamp ?? _kafka.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        try
        {
            Delivery delivery = await producer.ProduceAsync(record with { Partition = partition, Timestamp = timestamp });
            _kafka.OwnRecords.Add(delivery.Partition, delivery.Offset, timestamp);
            return delivery;
        }
        catch (KafkaException e) when (e.Error.IsRetriable())
        {
            throw new TimeoutException(e.Message, e);
        }
        catch (KafkaException e)
        {
            throw new InvalidOperationException($"{Name}-{partition} refuses a record: {e.Error}, {e.Message}", e);
        }
    }

    private async Task<int> ChoosePartitionAsync(TopicImage topic, ReadOnlyMemory<byte>? key, KeyHash usualHash)
    {
        if (key is not { } bytes)
        {
            return 0;
        }

        if (_kafka.ConfiguredHash is { } configured)
        {
            return PartitionBy(configured);
        }

        KeyHash hash = _kafka.TrafficLog.Hashes.Choose(topic, usualHash);
        int chosen = PartitionBy(hash);
        int other = PartitionBy(hash == KeyHash.Crc32 ? KeyHash.Murmur2 : KeyHash.Crc32);

        // Tests rely on their language's usual hash. A stored key overrides it only where the old value would survive compaction.
        bool isCompacted = _kafka.LeaderReplicaOf(topic, other) is { Log.Config.CleanupCompact: true };
        if (chosen == other || (hash == usualHash && !isCompacted))
        {
            return chosen;
        }

        return await HasKeyAsync(other) == true && await HasKeyAsync(chosen) == false ? other : chosen;

        int PartitionBy(KeyHash candidate) => KeyHashes.PartitionOf(bytes.Span, candidate, topic.Partitions.Length);

        Task<bool?> HasKeyAsync(int partition) => _kafka.StoredKeys.ContainsAsync(_kafka, topic, partition, bytes);
    }

    private async Task<TopicImage> CreateIfMissingAsync(int partitions)
    {
        if (_kafka.PartitionsOf(Name) == 0)
        {
            try
            {
                await _kafka.CreateTopicAsync(Name, partitions);
            }
            catch (ArgumentException e) when (e.InnerException is KafkaException { Error: ErrorCode.TopicAlreadyExists })
            {
                // A concurrent call or a client has created it.
            }
        }

        return await _kafka.KnownTopicAsync(Name);
    }

    private static byte[]? BytesOf(string? text) => text is null ? null : Encoding.UTF8.GetBytes(text);

    private static RecordHeader HeaderOf(KeyValuePair<string, string?> header) =>
        new(header.Key ?? throw new ArgumentException("A header's key must not be null.", "headers"), ProducerRecord.BytesOf(BytesOf(header.Value)));
}
