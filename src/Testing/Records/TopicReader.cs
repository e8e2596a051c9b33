using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Testing.Records;

/// <summary>
/// Reads a topic from its beginning as a consumer with <c>isolation.level=read_committed</c> does. Each call goes on where the one before has ended.
/// </summary>
internal sealed class TopicReader(TestKafka kafka, string topic)
{
    private const sbyte ReadCommitted = 1;
    private const int MostBytes = 16 * 1024 * 1024;

    private readonly Dictionary<(Uuid Topic, int Partition), long> _positions = [];

    /// <summary>The records that have come since the last call; none while the topic does not exist, or no broker is running.</summary>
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

    /// <summary>Reads on in a partition; false at its end, or if it has no leader at present.</summary>
    private async Task<bool> ReadAsync(TopicImage image, int partition, List<KafkaRecord> records)
    {
        int leader = image.Partitions[partition].Leader;
        if (leader == PartitionRegistration.NoLeader || kafka.Broker(leader).Awake is not { } broker
            || !broker.Parts.Partitions.TryGet(image.Id, partition, out Partition? replica))
        {
            return false;
        }

        long position = Math.Max(_positions.GetValueOrDefault((image.Id, partition)), replica.Log.LogStartOffset);
        if (position >= replica.HighWatermark)
        {
            return false;
        }

        var request = new FetchRequest
        {
            ReplicaId = -1,
            MaxBytes = MostBytes,
            IsolationLevel = ReadCommitted,
            Topics =
            [
                new() { Topic = topic, TopicId = image.Id, Partitions = [new() { Partition = partition, FetchOffset = position, PartitionMaxBytes = MostBytes }] },
            ],
        };
        try
        {
            using PeerAnswer<FetchResponse> answer = await kafka.Client.AskAsync(leader, request);
            if (answer.Response.Responses is not [{ Partitions: [{ ErrorCode: ErrorCode.None } data] }])
            {
                return false;
            }

            long next = Take(data, partition, position, records);
            _positions[(image.Id, partition)] = next;
            return next > position;
        }
        catch (IOException)
        {
            // The broker was stopped or killed meanwhile.
            return false;
        }
    }

    /// <summary>Takes what an application is given: no markers, and nothing of aborted transactions. Returns the next offset.</summary>
    private long Take(FetchResponse.PartitionData data, int partition, long position, List<KafkaRecord> records)
    {
        long next = position;
        var aborted = new Queue<FetchResponse.AbortedTransaction>((data.AbortedTransactions ?? []).OrderBy(transaction => transaction.FirstOffset));
        HashSet<long> aborting = [];
        foreach (RecordBatch batch in new RecordBatches(data.Records.Memory))
        {
            while (aborted.TryPeek(out FetchResponse.AbortedTransaction? transaction) && transaction.FirstOffset <= batch.LastOffset)
            {
                aborting.Add(aborted.Dequeue().ProducerId);
            }

            if (batch.IsControl)
            {
                aborting.Remove(batch.ProducerId);
            }
            else if (!batch.IsTransactional || !aborting.Contains(batch.ProducerId))
            {
                foreach (Record record in batch.Records())
                {
                    if (record.Offset >= position)
                    {
                        records.Add(new KafkaRecord(topic, partition, record));
                    }
                }
            }

            next = batch.NextOffset;
        }

        return next;
    }
}
