using System.ComponentModel;
using System.IO.Hashing;
using System.Text;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Testing.Cluster;
using Compat.Testing.Records;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Testing;

/// <summary>A topic as a test sees it. It need not exist yet.</summary>
public sealed partial class KafkaTopic
{
    private const int ByKey = -1;

    private readonly TestKafka _kafka;

    internal KafkaTopic(TestKafka kafka, string name)
    {
        _kafka = kafka;
        Name = name;
    }

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>Whether records in the registry's format are also read as JSON.</summary>
    internal bool DecodesRecords { get; init; }

    /// <summary>All records that a consumer with <c>isolation.level=read_committed</c> can read now, each partition from its beginning.</summary>
    /// <exception cref="InvalidOperationException">No broker is running.</exception>
    /// <exception cref="TimeoutException">A partition is still unreadable after a wait of 30 seconds for its leader.</exception>
    public async Task<IReadOnlyList<KafkaRecord>> ReadAsync() => await CreateReader().ReadToEndAsync();

    /// <inheritdoc cref="ProduceAsync(string?, string?, IEnumerable{KeyValuePair{string, string?}}?, DateTimeOffset?, int)"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<long> ProduceAsync(string? key, string? value, int partition) => ProduceAsync(key, value, headers: null, timestamp: null, partition);

    /// <summary>Appends a record without a client of the test's own.</summary>
    /// <param name="key">The key; null for none.</param>
    /// <param name="value">The value; null for none.</param>
    /// <param name="headers">The headers in their order, for example <c>[new("trace", "1")]</c>, or those of another <see cref="KafkaRecord"/>.</param>
    /// <param name="timestamp">The record's timestamp; by default the current time of <see cref="TestKafka.Clock"/>.</param>
    /// <param name="partition">
    /// The partition. By default the key chooses it, as with a producer of Confluent.Kafka, and a record without a key goes to partition 0.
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
            Partition = partition == ByKey ? null : partition,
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
        ExpectAsync(new WantedRecord(key, value, where, headers), within);

    /// <summary>Waits until the topic has this many readable records, and fails if it has more.</summary>
    /// <param name="records">The number of records.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <exception cref="KafkaAssertionException">It has fewer or more, or a partition cannot be read.</exception>
    public async Task<IReadOnlyList<KafkaRecord>> ShouldHaveAsync(int records, TimeSpan? within = null)
    {
        List<KafkaRecord> seen = [];
        TopicReader reader = CreateReader();
        await WaitAsync(reader, seen, () => seen.Count > records || (seen.Count == records && reader.Problem is null), within);
        string wish = $"{Name} should have {Report.Count(records, "record")}";
        if (seen.Count != records)
        {
            throw Failure($"{wish} and has {seen.Count}{(seen.Count < records ? $" {new Patience(within)}" : "")}", seen, seen.Count);
        }

        if (reader.Problem is { } problem)
        {
            throw Failure($"{wish}, but {problem}", seen, seen.Count);
        }

        return seen;
    }

    /// <inheritdoc cref="ShouldNotReceiveAsync(TimeSpan, string?, string?, Func{KafkaRecord, bool}?, IEnumerable{KeyValuePair{string, string?}}?)"/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task ShouldNotReceiveAsync(TimeSpan during, string? key, string? value, Func<KafkaRecord, bool>? where) =>
        ShouldNotReceiveAsync(during, key, value, where, headers: null);

    /// <summary>Checks that no matching record arrives. Choose a duration in which it would certainly have arrived.</summary>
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
        ExpectNoneAsync(new WantedRecord(key, value, where, headers), during);

    /// <inheritdoc/>
    public override string ToString() => Name;

    internal async Task<KafkaRecord> ExpectAsync(IWantedRecord wanted, TimeSpan? within)
    {
        List<KafkaRecord> seen = [];
        if (!await WaitAsync(CreateReader(), seen, () => seen.Any(wanted.IsMetBy), within))
        {
            throw Failure($"No record{wanted} has come to {Name} {new Patience(within)}", wanted.Nearest(seen), seen.Count);
        }

        return seen.First(wanted.IsMetBy);
    }

    internal async Task ExpectNoneAsync(IWantedRecord unwanted, TimeSpan during)
    {
        List<KafkaRecord> seen = [];
        TopicReader reader = CreateReader();
        if (!await WaitAsync(reader, seen, () => seen.Any(unwanted.IsMetBy), during) && reader.Problem is not null)
        {
            // An unreadable partition may have the record.
            seen.AddRange(await reader.ReadToEndAsync());
        }

        if (seen.Find(unwanted.IsMetBy) is { } found)
        {
            throw new KafkaAssertionException($"A record{unwanted} has come to {Name}, which it should not:\n  {found}");
        }
    }

    /// <summary>Appends a record, and creates the topic if it is missing.</summary>
    internal async Task<Delivery> AppendAsync(ProducerRecord record, KeyHash hash)
    {
        int partitions = await CreateIfMissingAsync(Math.Max((record.Partition ?? 0) + 1, _kafka.DefaultPartitions));
        int partition = record.Partition ?? PartitionOf(record.Key, hash, partitions);
        if (partition < 0 || partition >= partitions)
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
            return await producer.ProduceAsync(record with { Partition = partition, Timestamp = timestamp });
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

    private static int PartitionOf(ReadOnlyMemory<byte>? key, KeyHash hash, int partitions) => key switch
    {
        null => 0,
        { } bytes when hash == KeyHash.Crc32 => (int)(Crc32.HashToUInt32(bytes.Span) % (uint)partitions),
        { } bytes => Partitioner.PartitionOf(bytes.Span, partitions),
    };

    /// <summary>Returns the number of partitions that the topic has.</summary>
    private async Task<int> CreateIfMissingAsync(int partitions)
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

        return (await _kafka.KnownTopicAsync(Name)).Partitions.Length;
    }

    private TopicReader CreateReader() => new(_kafka, Name, DecodesRecords ? new RecordDecoding(_kafka) : null);

    private static byte[]? BytesOf(string? text) => text is null ? null : Encoding.UTF8.GetBytes(text);

    private static RecordHeader HeaderOf(KeyValuePair<string, string?> header) =>
        new(header.Key ?? throw new ArgumentException("A header's key must not be null.", "headers"), ProducerRecord.BytesOf(BytesOf(header.Value)));

    private string OpenTransactions => _kafka.LogsOf(Name) is { } logs && logs.Any(log => log.LastStableOffset < log.HighWatermark)
        ? "It has records of a transaction that has neither been committed nor aborted.\n" : "";

    private static Task<bool> WaitAsync(TopicReader reader, List<KafkaRecord> seen, Func<bool> isOver, TimeSpan? within) =>
        new Patience(within).UntilAsync(async () =>
        {
            seen.AddRange(await reader.ReadAsync());
            return isOver();
        });

    private KafkaAssertionException Failure(string problem, IEnumerable<KafkaRecord> nearest, int count) => new(
        $"{problem}.\n{Report.Topic(_kafka.Client.LatestImage?.Topics, Name, nearest, count)}{OpenTransactions}{Report.Requests(_kafka.Traffic, request => request.Topics.Contains(Name))}");
}
