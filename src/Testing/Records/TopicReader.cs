using Compat.Client.Peers;
using Compat.Client.Reading;
using Compat.Replication.Metadata;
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

    /// <summary>The new records since the last call; none if the topic does not exist or no broker is running.</summary>
    public async Task<List<KafkaRecord>> ReadAsync()
    {
        List<KafkaRecord> records = [];
        if (kafka.Client.LatestImage is { } metadata && metadata.Topics.TryGet(topic, out TopicImage? image))
        {
            for (int partition = 0; partition < image.Partitions.Length; partition++)
            {
                while (await ReadAsync(image, partition, records))
                {
                }
            }
        }

        return records;
    }

    /// <summary>Reads more of a partition; false at its end, or if it has no leader.</summary>
    private async Task<bool> ReadAsync(TopicImage image, int partition, List<KafkaRecord> records)
    {
        if (kafka.LeaderReplicaOf(image, partition) is not { } replica)
        {
            return false;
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
