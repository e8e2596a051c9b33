using System.Runtime.InteropServices;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log;

/// <summary>
/// Gives a table of partitions the same order in every process, so that a seed of the simulation always changes the files in the same order.
/// Its hash has no secret, so use it only for the partitions that this broker hosts.
/// </summary>
internal sealed class StableOrder : IEqualityComparer<TopicPartition>
{
    public static StableOrder Instance { get; } = new();

    public bool Equals(TopicPartition x, TopicPartition y) => x == y;

    public int GetHashCode(TopicPartition obj) => unchecked((int)Crc32C.Compute(MemoryMarshal.AsBytes(obj.Topic.AsSpan())) + obj.Partition);
}
