using System.Buffers;
using System.Collections.Immutable;
using Compat.Wire;

namespace Compat.Coordination.Groups.Consumer;

/// <summary>
/// The protocol that classic consumers speak among each other, within the bytes of JoinGroup and SyncGroup. To members of a consumer group the broker
/// speaks it in place of their leader.
/// </summary>
internal static class ConsumerProtocol
{
    private const short OwnedVersion = 1;
    private const short GenerationVersion = 2;
    private const short RackVersion = 3;

    /// <summary>Reads what a member reads and has; false when the bytes are something else.</summary>
    public static bool TryReadSubscription(ReadOnlyMemory<byte> metadata, out ClassicSubscription subscription)
    {
        subscription = default;
        try
        {
            var reader = new WireReader(metadata);
            short version = reader.ReadInt16();
            if (version < 0)
            {
                return false;
            }

            var topics = new List<string>();
            reader.ReadStringList(topics, reader.ReadArrayCount(flexible: false, elementSize: 2, elementCost: 32), flexible: false);
            reader.ReadNullableBytes(flexible: false);
            List<(string Topic, List<int> Partitions)> owned = version >= OwnedVersion ? ReadPartitions(ref reader) : [];
            if (version >= GenerationVersion)
            {
                reader.ReadInt32();
            }

            string? rack = version >= RackVersion ? reader.ReadNullableString(flexible: false) : null;
            subscription = new ClassicSubscription(version, topics, owned, rack is "" ? null : rack);
            return true;
        }
        catch (WireFormatException)
        {
            return false;
        }
    }

    /// <summary>Reads the partitions that a leader gave a member; false when the bytes are something else, or say more than partitions.</summary>
    public static bool TryReadAssignment(ReadOnlyMemory<byte> assignment, out List<(string Topic, List<int> Partitions)> partitions)
    {
        partitions = [];
        if (assignment.IsEmpty)
        {
            return true;
        }

        try
        {
            var reader = new WireReader(assignment);
            if (reader.ReadInt16() < 0)
            {
                return false;
            }

            partitions = ReadPartitions(ref reader);
            return reader.ReadNullableBytes(flexible: false) is not { Length: > 0 };
        }
        catch (WireFormatException)
        {
            return false;
        }
    }

    /// <summary>Writes a member's partitions as its leader would.</summary>
    /// <param name="version">The version that the member speaks.</param>
    /// <param name="partitions">The partitions by topic.</param>
    public static byte[] WriteAssignment(short version, IReadOnlyCollection<(string Topic, ImmutableArray<int> Partitions)> partitions)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(bytes);
        writer.WriteInt16(Math.Min(version, RackVersion));
        writer.WriteArrayCount(partitions.Count, flexible: false);
        foreach ((string topic, ImmutableArray<int> indexes) in partitions)
        {
            writer.WriteString(topic, flexible: false);
            writer.WriteArrayCount(indexes.Length, flexible: false);
            foreach (int index in indexes)
            {
                writer.WriteInt32(index);
            }
        }

        writer.WriteNullableBytes(null, flexible: false);
        writer.Flush();
        return bytes.WrittenSpan.ToArray();
    }

    private static List<(string Topic, List<int> Partitions)> ReadPartitions(ref WireReader reader)
    {
        int count = reader.ReadArrayCount(flexible: false, elementSize: 6, elementCost: 64);
        var topics = new List<(string, List<int>)>(reader.InitialCapacity(count));
        for (int index = 0; index < count; index++)
        {
            string topic = reader.ReadString(flexible: false);
            var partitions = new List<int>();
            reader.ReadInt32List(partitions, reader.ReadArrayCount(flexible: false, elementSize: sizeof(int), elementCost: sizeof(int)));
            topics.Add((topic, partitions));
        }

        return topics;
    }
}

/// <summary>What a classic consumer says when it joins.</summary>
/// <param name="Version">The version of the protocol that it speaks.</param>
/// <param name="Topics">The topics that it reads.</param>
/// <param name="Owned">The partitions that it keeps meanwhile; none when it is eager.</param>
/// <param name="RackId">The rack that it is in.</param>
internal readonly record struct ClassicSubscription(short Version, List<string> Topics, List<(string Topic, List<int> Partitions)> Owned, string? RackId);
