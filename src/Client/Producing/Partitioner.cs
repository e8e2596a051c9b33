using System.Buffers.Binary;
using System.IO.Hashing;

namespace Compat.Client.Producing;

/// <summary>Maps keys to partitions as Kafka's clients do.</summary>
public static class Partitioner
{
    /// <summary>The partition of a key in Java's producer.</summary>
    public static int PartitionOf(ReadOnlySpan<byte> key, int partitions) => (int)(Murmur2(key) & int.MaxValue) % partitions;

    /// <summary>The partition of a key in librdkafka.</summary>
    public static int Crc32PartitionOf(ReadOnlySpan<byte> key, int partitions) => (int)(Crc32.HashToUInt32(key) % (uint)partitions);

    /// <summary>The partition of a key in sarama. It takes the absolute value of the signed hash, where Java masks the sign.</summary>
    internal static int Fnv1aPartitionOf(ReadOnlySpan<byte> key, int partitions)
    {
        const uint OffsetBasis = 0x811c9dc5, Prime = 0x01000193;
        uint hash = OffsetBasis;
        foreach (byte each in key)
        {
            hash = (hash ^ each) * Prime;
        }

        return Math.Abs((int)hash % partitions);
    }

    /// <summary>MurmurHash2 with Kafka's seed.</summary>
    internal static uint Murmur2(ReadOnlySpan<byte> data)
    {
        const uint Seed = 0x9747b28c, Multiplier = 0x5bd1e995;
        uint hash = Seed ^ (uint)data.Length;
        for (; data.Length >= sizeof(uint); data = data[sizeof(uint)..])
        {
            uint word = BinaryPrimitives.ReadUInt32LittleEndian(data) * Multiplier;
            hash = (hash * Multiplier) ^ ((word ^ (word >> 24)) * Multiplier);
        }

        for (int i = 0; i < data.Length; i++)
        {
            hash ^= (uint)data[i] << (8 * i);
        }

        hash = data.IsEmpty ? hash : hash * Multiplier;
        hash = (hash ^ (hash >> 13)) * Multiplier;
        return hash ^ (hash >> 15);
    }
}
