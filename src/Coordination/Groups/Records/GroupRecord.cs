using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Records;

/// <summary>A record of a consumer, share or streams group. The keys of all kinds have one of two layouts: the group id, or the group id and a name.</summary>
/// <param name="kind">The kind.</param>
/// <param name="groupId">The group.</param>
/// <param name="name">The member id or regular expression; null in a record about the whole group.</param>
/// <param name="value">The value; null for a tombstone.</param>
internal sealed class GroupRecord(GroupRecordKind kind, string groupId, string? name, IWireMessage? value) : MessageRecord<IWireMessage, IWireMessage>(
    (short)kind, name is null ? new ConsumerGroupMetadataKey { GroupId = groupId } : new ConsumerGroupMemberMetadataKey { GroupId = groupId, MemberId = name }, value)
{
    public GroupRecordKind Kind { get; } = kind;

    public string GroupId { get; } = groupId;

    public string Name { get; } = name ?? "";
}
