using Compat.Client.Peers;
using Compat.Client.Reading;
using Compat.Replication.Metadata;
using Compat.Testing.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Testing.Records;

/// <summary>
/// Reads a topic from its beginning as a consumer with <c>isolation.level=read_committed</c> does. Each call continues where the previous one ended.
/// </summary>
internal sealed class TopicReader(TestKafka kafka, string topic, RecordDecoding? decoding = null)
{
    private const int MaxBytes = 16 * 1024 * 1024;

    private static readonly ReaderOptions Options = new() { ReadCommitted = true, MaxWaitMs = 0, MaxBytes = MaxBytes, MaxPartitionBytes = MaxBytes };

    private readonly Dictionary<(Uuid Topic, int Partition), long> _positions = [];

    /// <summary>Why the last read may have missed records; null if it reached the end of every partition.</summary>
    public string? Problem { get; private set; }

    /// <summary>The new records since the last call. It waits for partitions that cannot be read, as during an election.</summary>
    /// <exception cref="InvalidOperationException">No broker is running.</exception>
    /// <exception cref="TimeoutException">A partition stays unreadable.</exception>
    public async Task<List<KafkaRecord>> ReadToEndAsync()
    {
        List<KafkaRecord> records = [];
        await Patience.RetryAsync(async () =>
        {
            // This throws at once if no broker is running.
            _ = kafka.Client.Image;
            await ReadIntoAsync(records);
            return Problem;
        });
        return [.. records.OrderBy(record => record.Partition)];
    }

    /// <summary>The new records since the last call; none if the topic does not exist or no broker is running.</summary>
    public async Task<List<KafkaRecord>> ReadAsync()
    {
        List<KafkaRecord> records = [];
        await ReadIntoAsync(records);
        return records;
    }

    private async Task ReadIntoAsync(List<KafkaRecord> records)
    {
        MetadataImage? metadata = kafka.Client.LatestImage;
        Problem = metadata is null ? $"{topic} cannot be read: no broker is running" : null;
        if (metadata is not null && metadata.Topics.TryGet(topic, out TopicImage? image))
        {
            for (int partition = 0; partition < image.Partitions.Length; partition++)
            {
                while (await ReadAsync(image, partition, records))
                {
                }
            }
        }
    }

    /// <summary>Reads more of a partition; false at its end, or if it cannot be read.</summary>
    private async Task<bool> ReadAsync(TopicImage image, int partition, List<KafkaRecord> records)
    {
        if (kafka.LeaderReplicaOf(image, partition) is not { IsLeader: true } replica)
        {
            Problem = $"{topic}-{partition} cannot be read: it has no running leader";
            return false;
        }

        // A new leader's high watermark lags until its followers fetch.
        if (replica.IsHighWatermarkStale)
        {
            Problem = $"{topic}-{partition} cannot be read to its end: its new leader has too few replicas in sync";
        }

        long position = Math.Max(_positions.GetValueOrDefault((image.Id, partition)), replica.Log.LogStartOffset);
        if (position >= replica.HighWatermark)
        {
            return false;
        }

        int leader = image.Partitions[partition].Leader;
        var place = new TopicPartition(topic, partition);
        using PeerResult<FetchResponse> answer = await kafka.Client.Requests.TrySendAsync(leader, Options.RequestFor(kafka.Client.Requests, place, position));
        if (!answer.IsAnswered || answer.Response.Responses is not [{ Partitions: [{ ErrorCode: ErrorCode.None } data] }])
        {
            // The broker was stopped or has lost the leadership meanwhile.
            Problem = $"{topic}-{partition} cannot be read: a fetch from broker {leader} has failed";
            return false;
        }

        var fetched = new FetchedRecords(place, position, data);
        foreach (Record record in fetched)
        {
            records.Add(decoding?.Decode(topic, partition, record) ?? new KafkaRecord(topic, partition, record));
        }

        _positions[(image.Id, partition)] = fetched.NextOffset;
        return fetched.NextOffset > position;
    }
}
