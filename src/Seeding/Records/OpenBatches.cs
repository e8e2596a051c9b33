using Compat.Client.Producing;
using Compat.Operations.Records;
using Compat.Platform.Network;
using Compat.Replication.Metadata;
using Compat.Seeding.Sources;
using Compat.Wire.Records;

namespace Compat.Seeding.Records;

/// <summary>Collects records into one batch for each partition, and writes the batches when they are full.</summary>
/// <param name="target">The brokers.</param>
/// <param name="nowMs">The timestamp of records without one.</param>
internal sealed class OpenBatches(SeedTarget target, long nowMs) : IDisposable
{
    private const int BatchBytes = 60 << 10;
    private const int BuilderBytes = 4 << 10;

    // The limit of all open batches, which only files with hundreds of partitions reach.
    private const int MaxOpenBytes = 16 << 20;

    private readonly KeyPartitioner _partitioner = KeyPartitioner.Find(target.Context.Config.Seed.Partitioner) ?? KeyPartitioner.Java;
    private readonly Dictionary<RecordTopic, TopicBatches> _topics = [];
    private readonly NativeBuffer _output = new();
    private long _openBytes;

    /// <summary>The number of records that were added.</summary>
    public long Records { get; private set; }

    /// <summary>Adds a record, unless its topic existed before this start.</summary>
    public void Add(RecordTopic topic, RecordLine record)
    {
        if (!_topics.TryGetValue(topic, out TopicBatches? open))
        {
            int partitions = target.IsNew(topic.Name) && target.Image.Topics.TryGet(topic.Name, out TopicImage? image) ? image.Partitions.Length : 0;
            _topics[topic] = open = new TopicBatches(topic.Name, partitions);
        }

        if (open.Builders.Length == 0)
        {
            return;
        }

        int partition = record.Partition ?? PartitionOf(record.Key.Bytes, open);
        if (partition >= open.Builders.Length)
        {
            throw new LineException(record.Line, $"The topic {topic.Name} has no partition {partition}. Declare its number of partitions.");
        }

        if (open.Builders[partition]?.UncompressedSize + record.BatchSize() > Math.Min(BatchBytes, topic.Rules.MaxBatchBytes))
        {
            Write(open, partition);
        }

        _openBytes -= open.Builders[partition]?.UncompressedSize ?? -BuilderBytes;
        RecordBatchBuilder builder = open.Builders[partition] ??= new RecordBatchBuilder();
        builder.Append(record.Timestamp ?? nowMs, record.Key.Bytes, record.Value.Bytes, record.Headers);
        _openBytes += builder.UncompressedSize;
        Records++;
        if (_openBytes > MaxOpenBytes)
        {
            Flush();
        }
    }

    /// <summary>Writes all open batches.</summary>
    public void Flush()
    {
        foreach (TopicBatches open in _topics.Values)
        {
            for (int partition = 0; partition < open.Builders.Length; partition++)
            {
                Write(open, partition);
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _output.Dispose();

    // Clients choose at random where no key decides. Round-robin gives the same result at each start.
    private int PartitionOf(ReadOnlyMemory<byte>? key, TopicBatches open) =>
        _partitioner.PartitionOf(key, open.Builders.Length) ?? (int)(open.Turn++ % open.Builders.Length);

    private void Write(TopicBatches open, int partition)
    {
        using RecordBatchBuilder? builder = open.Builders[partition];
        if (builder is not null)
        {
            (open.Builders[partition], _output.Count) = (null, 0);
            _openBytes -= BuilderBytes + builder.BuildTo(_output);
            target.Fill(open.Name, partition).AppendAtEnd(_output.Written);
        }
    }

    private sealed class TopicBatches(string name, int partitions)
    {
        public string Name => name;

        public RecordBatchBuilder?[] Builders { get; } = new RecordBatchBuilder?[partitions];

        public long Turn { get; set; }
    }
}
