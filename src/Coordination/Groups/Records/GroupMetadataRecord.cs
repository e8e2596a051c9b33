using Compat.Coordination.Runtime;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Records;

/// <summary>A classic group's generation with its members, or the group's deletion when the value is null.</summary>
internal sealed class GroupMetadataRecord(GroupMetadataKey key, GroupMetadataValue? value)
    : MessageRecord<GroupMetadataKey, GroupMetadataValue>((short)GroupRecordKind.GroupMetadata, key, value, valueVersion: 3);
