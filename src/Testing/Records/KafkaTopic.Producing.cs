using System.Text;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Operations.Findings;
using Compat.Operations.Records;
using Compat.Replication.Metadata;
using Compat.Testing.Cluster;
using Compat.Testing.Records;
using Compat.Testing.Traffic;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Testing;

/// <summary>The records that a test sends itself.</summary>
public sealed partial class KafkaTopic
{
    /// <summary>A serializer can put the id of the value's schema into this header.</summary>
    internal const string ValueIdHeader = "__value_schema_id";

    private const string KeyIdHeader = "__key_schema_id";
    private const int ByKey = -1;

    // The least that a request adds to its record: its own header and fields, and those of the batch.
    private const int RequestOverhead = RecordBatch.HeaderSize + 40;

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
    public async Task<long> ProduceAsync(
        string? key, string? value, IEnumerable<KeyValuePair<string, string?>>? headers = null, DateTimeOffset? timestamp = null, int partition = ByKey)
    {
        ProducerRecord record = CreateRecord(BytesOf(key), BytesOf(value), HeadersOf(headers), timestamp, partition);
        CheckLostBytes("key", key, "Pass KeyBytes to ProduceBytesAsync.");
        CheckLostBytes("value", value, "Pass ValueBytes to ProduceBytesAsync.");
        CheckPlainJson(record, isKey: true, "Serialize the key, and use ProduceBytesAsync.");
        CheckPlainJson(record, isKey: false, "Send it through Of<T>(serializer), or use ProduceBytesAsync if that is intended.");
        return await AppendAsync(record);
    }

    /// <summary>Appends a binary record, for example one in a serializer's format or one that consumers cannot deserialize.</summary>
    /// <inheritdoc cref="ProduceAsync(string?, string?, IEnumerable{KeyValuePair{string, string?}}?, DateTimeOffset?, int)"/>
    public async Task<long> ProduceBytesAsync(
        byte[]? key, byte[]? value, IEnumerable<KeyValuePair<string, string?>>? headers = null, DateTimeOffset? timestamp = null, int partition = ByKey) =>
        await AppendAsync(CreateRecord(key, value, HeadersOf(headers), timestamp, partition));

    /// <summary>Appends a record, and creates the topic if it is missing.</summary>
    internal async Task<Delivery> AppendAsync(ProducerRecord record, KeyHash usualHash)
    {
        DemandFitsRequest(record);
        _kafka.CheckTopicName(Name);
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
            TestInput input = _kafka.BeginInput(new TopicPartition(Name, partition), record.Value);
            Delivery delivery = await producer.ProduceAsync(record with { Partition = partition, Timestamp = timestamp });
            _kafka.OwnRecords.Add(delivery.Partition, delivery.Offset, timestamp);
            input.NoteStored(delivery.Offset);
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

    /// <summary>Appends a record of a .NET test, and returns its offset.</summary>
    internal async Task<long> AppendAsync(ProducerRecord record) => (await AppendAsync(record, KeyHash.Crc32)).Offset;

    internal ProducerRecord CreateRecord(byte[]? key, byte[]? value, List<RecordHeader> headers, DateTimeOffset? timestamp, int partition = ByKey) =>
        new(Name, ProducerRecord.BytesOf(key), ProducerRecord.BytesOf(value))
        {
            Partition = partition == ByKey ? _range.Partition : partition,
            Timestamp = timestamp?.ToUnixTimeMilliseconds(),
            Headers = [.. headers],
        };

    internal List<RecordHeader> HeadersOf(IEnumerable<KeyValuePair<string, string?>>? headers)
    {
        List<RecordHeader> encoded = [];
        foreach ((string key, string? value) in headers ?? [])
        {
            if (key is null)
            {
                throw new ArgumentException("A header's key must not be null.", nameof(headers));
            }

            if (HeaderText.HasLostBytes(value))
            {
                CheckLostBytes($"header {key}", value, "Pass the unchanged string from a record's Headers, which keeps its bytes.");
            }

            encoded.Add(new RecordHeader(key, ProducerRecord.BytesOf(HeaderText.Encode(value))));
        }

        return encoded;
    }

    internal void CheckPlainJson(ProducerRecord record, bool isKey, string remedy)
    {
        ReadOnlyMemory<byte> bytes = (isKey ? record.Key : record.Value) ?? default;
        if (InputCheck.IsJsonObject(bytes))
        {
            CheckMissedSchema(record, isKey, "plain JSON", remedy);
        }
    }

    internal void CheckMissedSchema(ProducerRecord record, bool isKey, string sent, string remedy)
    {
        string idHeader = isKey ? KeyIdHeader : ValueIdHeader;
        bool hasId = Array.Exists(record.Headers ?? [], header => header.Key == idHeader);
        if (!hasId && InputCheck.FindMissedSchema(_kafka, Name, isKey, sent) is { } problem)
        {
            _kafka.Found(FindingKind.WrongSerializer, $"{problem} {remedy}");
        }
    }

    /// <summary>A broker closes the connection of a larger request, so the send would end with a timeout.</summary>
    private void DemandFitsRequest(ProducerRecord record)
    {
        long size = (record.Key?.Length ?? 0L) + (record.Value?.Length ?? 0L)
            + (record.Headers ?? []).Sum(header => Encoding.UTF8.GetByteCount(header.Key) + (header.Value?.Length ?? 0L));
        int limit = _kafka.MaxRequestBytes;
        if (size + RequestOverhead + Name.Length > limit)
        {
            throw new InvalidOperationException(
                $"{Name} refuses a record of {size} bytes. A request may have {limit} bytes, which is the broker's socket.request.max.bytes.");
        }
    }

    private void CheckLostBytes(string part, string? text, string remedy)
    {
        if (text?.Contains('\uFFFD', StringComparison.Ordinal) == true)
        {
            Action<string> report = LostBytes.IsBinary(BytesOf(text)) ? message => _kafka.Found(FindingKind.AlteredData, message) : _kafka.Warn;
            report($"The {part} of a record for {Name} has the character U+FFFD. It seems to be binary data that lost bytes as text. {remedy}");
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
}
