using Compat.Coordination.Groups.Records;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Classic;

/// <summary>The protocol that classic consumers embed in JoinGroup and SyncGroup. In a consumer group, the broker speaks it in place of their leader.</summary>
internal static class ConsumerProtocol
{
    /// <summary>The protocol type of consumers.</summary>
    public const string Type = "consumer";

    /// <summary>The topics of a subscription; null if they are malformed. All versions start with them, and the other fields are not checked.</summary>
    public static HashSet<string>? ReadTopics(ReadOnlyMemory<byte> metadata) => TryRead(metadata, static (ref reader, _) =>
    {
        List<string> topics = [];
        reader.ReadStringList(topics, reader.ReadArrayCount(flexible: false, elementSize: 2, elementCost: 32), flexible: false);
        return topics.ToHashSet();
    });

    /// <summary>Reads a subscription; null if it is malformed.</summary>
    public static ConsumerProtocolSubscription? ReadSubscription(ReadOnlyMemory<byte> metadata) => TryRead(metadata, ConsumerProtocolSubscription.Read);

    /// <summary>Reads an assignment; null if it is malformed or has user data, which only a custom assignor understands.</summary>
    public static ConsumerProtocolAssignment? ReadAssignment(ReadOnlyMemory<byte> bytes) => bytes.IsEmpty ? new()
        : TryRead(bytes, ConsumerProtocolAssignment.Read) is { UserData: not { Length: > 0 } } assignment ? assignment
        : null;

    /// <summary>The partitions of an assignment; none if it is empty or malformed.</summary>
    public static List<ConsumerProtocolAssignment.TopicPartition> ReadPartitions(ReadOnlyMemory<byte> bytes) =>
        (bytes.IsEmpty ? null : TryRead(bytes, ConsumerProtocolAssignment.Read))?.AssignedPartitions ?? [];

    /// <summary>The version of a subscription; 0 if it is malformed.</summary>
    public static short VersionOf(ReadOnlyMemory<byte> metadata) => ReadSubscription(metadata) is null ? (short)0 : new WireReader(metadata).ReadInt16();

    /// <summary>Writes an assignment for a member that speaks a version.</summary>
    public static byte[] WriteAssignment(short version, List<ConsumerProtocolAssignment.TopicPartition> partitions) =>
        MessageBytes.Of(new ConsumerProtocolAssignment { AssignedPartitions = partitions }, Math.Min(version, ConsumerProtocolAssignment.MaxVersion));

    private static T? TryRead<T>(ReadOnlyMemory<byte> bytes, Reader<T> read)
        where T : class
    {
        try
        {
            // Later versions only append fields.
            var reader = new WireReader(bytes);
            return reader.ReadInt16() is >= 0 and short version ? read(ref reader, Math.Min(version, ConsumerProtocolSubscription.MaxVersion)) : null;
        }
        catch (WireFormatException)
        {
            return null;
        }
    }

    private delegate T Reader<T>(ref WireReader reader, short version);
}
