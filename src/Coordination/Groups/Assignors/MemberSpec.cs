using Compat.Coordination.Groups.Common;
using Compat.Wire;

namespace Compat.Coordination.Groups.Assignors;

/// <summary>The member data that an assignor needs.</summary>
/// <param name="MemberId">The member's id.</param>
/// <param name="InstanceId">The instance id of a static member.</param>
/// <param name="RackId">The rack that the member is in.</param>
/// <param name="SubscribedTopicIds">The topics that it reads, each once. Members with the same topics should share one collection, which is then compared once.</param>
/// <param name="Assigned">The partitions that the last assignment gave it.</param>
internal sealed record MemberSpec(
    string MemberId, string? InstanceId, string? RackId, IReadOnlyCollection<Uuid> SubscribedTopicIds, PartitionSet<Uuid> Assigned);
