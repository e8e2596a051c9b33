namespace Compat.Testing.Records;

/// <summary>Chooses the partition of a key as the default partitioner of Confluent.Kafka and librdkafka does: by its CRC-32.</summary>
internal static class KeyPartitioner
{
    private const uint Polynomial = 0xEDB88320;

    /// <summary>The partition of a key. An empty key has partition 0.</summary>
    public static int PartitionOf(ReadOnlySpan<byte> key, int partitions)
    {
        uint crc = uint.MaxValue;
        foreach (byte each in key)
        {
            crc ^= each;
            for (int bit = 0; bit < 8; bit++)
            {
                crc = (crc >> 1) ^ ((crc & 1) * Polynomial);
            }
        }

        return (int)(~crc % (uint)partitions);
    }
}
