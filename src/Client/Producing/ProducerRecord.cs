using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Client.Producing;

/// <summary>A record to send. Its memory may be reused once <see cref="Producer.SendAsync"/> has completed.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Key">The key, or null. A null array converts to an empty key, so pass arrays through <see cref="BytesOf"/>.</param>
/// <param name="Value">The value, or null.</param>
public readonly record struct ProducerRecord(string Topic, ReadOnlyMemory<byte>? Key, ReadOnlyMemory<byte>? Value)
{
    /// <summary>The partition. By default the key chooses it, and records without a key fill one partition's batch after the other.</summary>
    public int? Partition { get; init; }

    /// <summary>How the key chooses the partition; by default as in Java clients.</summary>
    public KeyPartitioner? Partitioner { get; init; }

    /// <summary>Milliseconds since 1970; by default the current time.</summary>
    public long? Timestamp { get; init; }

    /// <summary>The headers.</summary>
    public RecordHeader[]? Headers { get; init; }

    /// <summary>Overrides <see cref="ProducerOptions.Compression"/>.</summary>
    public Compression? Compression { get; init; }

    /// <summary>An upper bound for the record's size in a batch.</summary>
    internal long MaxSize => 32L + (Key?.Length ?? 0) + (Value?.Length ?? 0) + (Headers?.Sum(header => 10 + (3L * header.Key.Length) + (header.Value?.Length ?? 0)) ?? 0);

    /// <summary>Its partition in a topic with so many; null if it may go to any.</summary>
    public int? PartitionAmong(int partitions) => Partition ?? (Partitioner ?? KeyPartitioner.Java).PartitionOf(Key, partitions);

    /// <summary>Converts an array and keeps null.</summary>
    public static ReadOnlyMemory<byte>? BytesOf(byte[]? bytes) => bytes is null ? default(ReadOnlyMemory<byte>?) : bytes;
}

/// <summary>The outcome of one record.</summary>
/// <param name="Partition">Its partition.</param>
/// <param name="Offset">Its offset; -1 after an error or with <c>acks=0</c>.</param>
/// <param name="Error">Null if it was acknowledged.</param>
public readonly record struct Delivery(TopicPartition Partition, long Offset, KafkaException? Error)
{
    /// <summary>Whether the record may be stored despite its error, as after a timeout.</summary>
    public bool IsInDoubt { get; init; }
}
