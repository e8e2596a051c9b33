using Compat.Operations.Values;
using Compat.Wire.Records;
using Confluent.Kafka;

namespace Compat.Load.Workloads;

/// <summary>Reads the end of a topic as evidence of its format. It uses Confluent.Kafka, because the settings are librdkafka's.</summary>
internal static class LatestRecords
{
    private const int MaxPartitions = 4;
    private const int RecordsPerPartition = 5;

    /// <summary>Returns null if the topic is empty or cannot be read.</summary>
    public static StoredSample? Read(LoadTarget target, string topic, TimeSpan timeout)
    {
        ConsumerConfig config = target.Configure(new ConsumerConfig { GroupId = target.Topic, FetchWaitMaxMs = 100 });
        config.EnableAutoCommit = false;
        config.EnablePartitionEof = true;
        using IConsumer<byte[]?, byte[]?> consumer = new ConsumerBuilder<byte[]?, byte[]?>(config).SetLogHandler(LoadTarget.IgnoreLog).Build();
        try
        {
            using IAdminClient admin = new DependentAdminClientBuilder(consumer.Handle).Build();
            IEnumerable<TopicPartitionOffset> starts =
                from metadata in admin.GetMetadata(topic, timeout).Topics[0].Partitions
                let partition = new TopicPartition(topic, metadata.PartitionId)
                let range = consumer.QueryWatermarkOffsets(partition, timeout)
                where range.High.Value > range.Low.Value
                select new TopicPartitionOffset(partition, Math.Max(range.Low.Value, range.High.Value - RecordsPerPartition));
            return ReadFrom(consumer, [.. starts.Take(MaxPartitions)], timeout);
        }
        catch (KafkaException)
        {
            // A producer need not have the right to read.
            return null;
        }
    }

    private static StoredSample? ReadFrom(IConsumer<byte[]?, byte[]?> consumer, List<TopicPartitionOffset> starts, TimeSpan timeout)
    {
        consumer.Assign(starts);
        HashSet<Partition> unread = [.. starts.Select(start => start.Partition)];
        var sample = new StoredSample();
        int count = 0;
        while (unread.Count > 0 && count < MaxPartitions * RecordsPerPartition && consumer.Consume(timeout) is { } result)
        {
            if (result.IsPartitionEOF)
            {
                unread.Remove(result.Partition);
            }
            else if (result.Message.Value is not null)
            {
                Add(sample, result.Message);
                count++;
            }
        }

        return count > 0 ? sample : null;
    }

    private static void Add(StoredSample sample, Message<byte[]?, byte[]?> message)
    {
        RecordHeader[] headers = [.. (message.Headers ?? []).Select(header => new RecordHeader(header.Key, header.GetValueBytes()))];
        using var batch = new RecordBatchBuilder();
        batch.Append(Math.Max(0, message.Timestamp.UnixTimestampMs), message.Key, message.Value, headers);
        foreach (Record record in new RecordBatch(batch.Build().ToArray()).Records())
        {
            sample.Add(record);
        }
    }
}
