using Compat.Coordination.Groups.Common;
using Compat.Wire;

namespace Compat.Coordination.Groups.Assignors;

/// <summary>Divides the partitions of the subscribed topics among the members of a group. Pure: the same question always has the same answer.</summary>
internal interface IPartitionAssignor
{
    /// <summary>The name by which clients and settings choose it.</summary>
    string Name { get; }

    /// <summary>Assigns each partition of a subscribed topic to one member that subscribes to it.</summary>
    /// <param name="group">The members and what they have now.</param>
    /// <param name="topics">The topics; a subscribed one that is not among them has no partitions.</param>
    /// <returns>The partitions of every member, by its id. A member whose partitions stay has the same set as before.</returns>
    Dictionary<string, PartitionSet<Uuid>> Assign(IReadOnlyCollection<MemberSpec> group, ITopicDescriptions topics);
}
