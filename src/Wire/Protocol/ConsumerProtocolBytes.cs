using Compat.Wire.Messages;

namespace Compat.Wire;

/// <summary>Reads the subscriptions and assignments of classic consumers. Clients write these bytes, and the broker passes them on unchecked.</summary>
public static class ConsumerProtocolBytes
{
    /// <summary>The topics of a subscription; null if they are malformed. All versions start with them, and the other fields are not checked.</summary>
    public static HashSet<string>? Subscribed(ReadOnlyMemory<byte> subscription)
    {
        try
        {
            var reader = new WireReader(subscription);
            if (reader.ReadInt16() < 0)
            {
                return null;
            }

            List<string> topics = [];
            reader.ReadStringList(topics, reader.ReadArrayCount(flexible: false, elementSize: 2, elementCost: 32), flexible: false);
            return [.. topics];
        }
        catch (WireFormatException)
        {
            return null;
        }
    }

    /// <summary>The partitions that a member keeps during a rebalance.</summary>
    public static HashSet<TopicPartition> Owned(ReadOnlyMemory<byte> subscription) =>
    [
        .. from topic in ReadLeniently<ConsumerProtocolSubscription>(subscription)?.OwnedPartitions ?? []
           from partition in topic.Partitions
           select new TopicPartition(topic.Topic, partition),
    ];

    /// <summary>The partitions of an assignment; none if it is empty or malformed.</summary>
    public static List<TopicPartition> Assigned(ReadOnlyMemory<byte> assignment) =>
    [
        .. from topic in ReadLeniently<ConsumerProtocolAssignment>(assignment)?.AssignedPartitions ?? []
           from partition in topic.Partitions
           select new TopicPartition(topic.Topic, partition),
    ];

    /// <summary>Reads a subscription or an assignment; null if it does not fit the version that it names.</summary>
    /// <param name="bytes">The version and the message.</param>
    /// <param name="version">The version that was read. Later ones than the highest known only append fields.</param>
    public static T? Read<T>(ReadOnlyMemory<byte> bytes, out short version)
        where T : class, IWireMessage<T>
    {
        version = bytes.Length < sizeof(short) ? (short)-1 : Math.Min(new WireReader(bytes).ReadInt16(), T.HighestVersion);
        return version < 0 ? null : ReadAs<T>(bytes, version);
    }

    // Some clients name a later version than they write.
    private static T? ReadLeniently<T>(ReadOnlyMemory<byte> bytes)
        where T : class, IWireMessage<T> => Read<T>(bytes, out short version) ?? (version > 0 ? ReadAs<T>(bytes, 0) : null);

    private static T? ReadAs<T>(ReadOnlyMemory<byte> bytes, short version)
        where T : class, IWireMessage<T>
    {
        try
        {
            var reader = new WireReader(bytes[sizeof(short)..]);
            return T.Read(ref reader, version);
        }
        catch (WireFormatException)
        {
            return null;
        }
    }
}
