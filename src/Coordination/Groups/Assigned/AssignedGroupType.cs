using Compat.Coordination.Groups.Records;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>A type of group with broker-side assignment: its name, and the kinds of the records that all such groups have.</summary>
/// <param name="Name">The group type, which is also its protocol type.</param>
/// <param name="Epoch">The group's epoch. The group exists as long as this record does.</param>
/// <param name="Member">A member's metadata.</param>
/// <param name="TargetEpoch">The epoch of the target assignment.</param>
/// <param name="Target">A member's target assignment.</param>
/// <param name="Current">A member's current assignment.</param>
internal sealed record AssignedGroupType(
    string Name, GroupRecordKind Epoch, GroupRecordKind Member, GroupRecordKind TargetEpoch, GroupRecordKind Target, GroupRecordKind Current);
