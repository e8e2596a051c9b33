namespace Compat.Testing;

/// <summary>How a key selects its partition.</summary>
internal enum KeyHash
{
    /// <summary>As in librdkafka and Confluent.Kafka.</summary>
    Crc32,

    /// <summary>As in Java clients.</summary>
    Murmur2,

    /// <summary>As in sarama. Only <c>init.partitioner</c> selects it.</summary>
    Fnv1a,
}
