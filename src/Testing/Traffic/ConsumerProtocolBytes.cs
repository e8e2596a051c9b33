using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Testing.Traffic;

/// <summary>Reads the subscriptions and assignments of classic consumers. Empty or malformed bytes have no content.</summary>
internal static class ConsumerProtocolBytes
{
    public static List<string> Subscribed(ReadOnlyMemory<byte> subscription) => Read<ConsumerProtocolSubscription>(subscription)?.Topics ?? [];

    /// <summary>The partitions that a member keeps during a rebalance.</summary>
    public static HashSet<TopicPartition> Owned(ReadOnlyMemory<byte> subscription) =>
    [
        .. from topic in Read<ConsumerProtocolSubscription>(subscription)?.OwnedPartitions ?? []
           from partition in topic.Partitions
           select new TopicPartition(topic.Topic, partition),
    ];

    public static HashSet<TopicPartition> Assigned(ReadOnlyMemory<byte> assignment) =>
    [
        .. from topic in Read<ConsumerProtocolAssignment>(assignment)?.AssignedPartitions ?? []
           from partition in topic.Partitions
           select new TopicPartition(topic.Topic, partition),
    ];

    private static T? Read<T>(ReadOnlyMemory<byte> bytes)
        where T : class, IWireMessage<T>
    {
        if (bytes.Length < sizeof(short))
        {
            return null;
        }

        short version = new WireReader(bytes).ReadInt16();

        // Some clients name a later version than they write.
        return Read<T>(bytes[sizeof(short)..], Math.Clamp(version, (short)0, T.HighestVersion)) ?? Read<T>(bytes[sizeof(short)..], 0);
    }

    private static T? Read<T>(ReadOnlyMemory<byte> bytes, short version)
        where T : class, IWireMessage<T>
    {
        try
        {
            var reader = new WireReader(bytes);
            return T.Read(ref reader, version);
        }
        catch (WireFormatException)
        {
            return null;
        }
    }
}
