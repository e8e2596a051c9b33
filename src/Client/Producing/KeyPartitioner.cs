namespace Compat.Client.Producing;

/// <summary>A client's default rule for the partition of a key, under librdkafka's name for it.</summary>
public sealed class KeyPartitioner
{
    private readonly string _clients;

    private KeyPartitioner(string name, string clients)
    {
        Name = name;
        _clients = clients;
    }

    /// <summary>The default of Java clients, and of this one.</summary>
    public static KeyPartitioner Java { get; } = new("murmur2_random", "Java clients");

    /// <summary>The default of librdkafka.</summary>
    public static KeyPartitioner Librdkafka { get; } = new("consistent_random", "Confluent.Kafka, librdkafka");

    /// <summary>The names and their meaning, for help and errors.</summary>
    public static string Choices => $"{Librdkafka.Description}, {Java.Description} or {Sarama.Description}";

    /// <summary>Its name in options and settings.</summary>
    public string Name { get; }

    internal static KeyPartitioner Sarama { get; } = new("fnv1a_random", "sarama, kafka-go's Hash");

    internal static KeyPartitioner[] All { get; } = [Librdkafka, Java, Sarama];

    internal string Description => $"{Name} ({_clients})";

    /// <summary>The partitioner of a name; null if there is none.</summary>
    public static KeyPartitioner? Find(string name) => Array.Find(All, each => each.Name == name);

    /// <summary>The partition of a key; null if the client would choose any.</summary>
    public int? PartitionOf(ReadOnlyMemory<byte>? key, int partitions) => key switch
    {
        { } bytes when this == Java => Partitioner.PartitionOf(bytes.Span, partitions),
        { } bytes when this == Sarama => Partitioner.Fnv1aPartitionOf(bytes.Span, partitions),
        { IsEmpty: false } bytes => Partitioner.Crc32PartitionOf(bytes.Span, partitions),
        _ => null,
    };
}
