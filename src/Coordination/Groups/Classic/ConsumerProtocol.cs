using Compat.Coordination.Groups.Records;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Classic;

/// <summary>The protocol that classic consumers embed in JoinGroup and SyncGroup. In a consumer group, the broker speaks it in place of their leader.</summary>
internal static class ConsumerProtocol
{
    /// <summary>The protocol type of consumers.</summary>
    public const string Type = "consumer";

    /// <summary>Reads a subscription; null if it is malformed.</summary>
    public static ConsumerProtocolSubscription? ReadSubscription(ReadOnlyMemory<byte> metadata) =>
        ConsumerProtocolBytes.Read<ConsumerProtocolSubscription>(metadata, out _);

    /// <summary>Reads an assignment; null if it is malformed or has user data, which only a custom assignor understands.</summary>
    public static ConsumerProtocolAssignment? ReadAssignment(ReadOnlyMemory<byte> bytes) => bytes.IsEmpty ? new()
        : ConsumerProtocolBytes.Read<ConsumerProtocolAssignment>(bytes, out _) is { UserData: not { Length: > 0 } } assignment ? assignment
        : null;

    /// <summary>The partitions of an assignment; none if it is empty or malformed.</summary>
    public static List<ConsumerProtocolAssignment.TopicPartition> ReadPartitions(ReadOnlyMemory<byte> bytes) =>
        ConsumerProtocolBytes.Read<ConsumerProtocolAssignment>(bytes, out _)?.AssignedPartitions ?? [];

    /// <summary>The version of a subscription; 0 if it is malformed.</summary>
    public static short VersionOf(ReadOnlyMemory<byte> metadata) => ReadSubscription(metadata) is null ? (short)0 : new WireReader(metadata).ReadInt16();

    /// <summary>Writes an assignment for a member that speaks a version.</summary>
    public static byte[] WriteAssignment(short version, List<ConsumerProtocolAssignment.TopicPartition> partitions) =>
        MessageBytes.Of(new ConsumerProtocolAssignment { AssignedPartitions = partitions }, Math.Min(version, ConsumerProtocolAssignment.MaxVersion));
}
