namespace Compat.Client.Producing;

/// <summary>A client's default rule for the partition of a key, under librdkafka's name for it.</summary>
public sealed class KeyPartitioner
{
    private KeyPartitioner(string name) => Name = name;

    /// <summary>The default of Java clients, and of this one.</summary>
    public static KeyPartitioner Java { get; } = new("murmur2_random");

    /// <summary>The default of librdkafka.</summary>
    public static KeyPartitioner Librdkafka { get; } = new("consistent_random");

    /// <summary>The names and their meaning, for help and errors.</summary>
    public static string Choices => $"{Java.Name} as in Java clients, or {Librdkafka.Name} as in librdkafka";

    /// <summary>Its name in options and settings.</summary>
    public string Name { get; }

    /// <summary>The partitioner of a name; null if there is none.</summary>
    public static KeyPartitioner? Find(string name) => Array.Find([Java, Librdkafka], each => each.Name == name);

    /// <summary>The partition of a key; null if the client would choose any.</summary>
    public int? PartitionOf(ReadOnlyMemory<byte>? key, int partitions) => key switch
    {
        { } bytes when this == Java => Partitioner.PartitionOf(bytes.Span, partitions),
        { IsEmpty: false } bytes => Partitioner.Crc32PartitionOf(bytes.Span, partitions),
        _ => null,
    };
}
