using Compat.Wire;

namespace Compat.Coordination.Groups;

/// <summary>The groups and committed offsets of the partitions that this broker leads, for metrics.</summary>
/// <param name="Groups">All groups.</param>
/// <param name="Offsets">All committed offsets.</param>
public sealed record GroupCoordinatorSnapshot(IReadOnlyList<GroupSummary> Groups, IReadOnlyList<CommittedOffsetSummary> Offsets);

/// <summary>A summary of one group.</summary>
/// <param name="GroupId">The group.</param>
/// <param name="GroupType">Its type in ListGroups.</param>
/// <param name="State">Its state in ListGroups.</param>
/// <param name="ProtocolType">Its protocol type, empty when it has none.</param>
/// <param name="MemberCount">The number of members.</param>
public readonly record struct GroupSummary(string GroupId, string GroupType, string State, string ProtocolType, int MemberCount);

/// <summary>One committed offset.</summary>
/// <param name="GroupId">The group.</param>
/// <param name="TopicPartition">The partition.</param>
/// <param name="Offset">The offset.</param>
public readonly record struct CommittedOffsetSummary(string GroupId, TopicPartition TopicPartition, long Offset);
