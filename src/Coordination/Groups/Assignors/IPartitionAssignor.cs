using Compat.Coordination.Groups.Common;
using Compat.Wire;

namespace Compat.Coordination.Groups.Assignors;

/// <summary>Divides the partitions of the subscribed topics among the members of a group. Pure: equal inputs give equal results.</summary>
internal interface IPartitionAssignor
{
    /// <summary>The name by which clients and settings choose it.</summary>
    string Name { get; }

    /// <summary>Assigns each partition of a subscribed topic to one member that subscribes to it.</summary>
    /// <param name="group">The members with their current assignments.</param>
    /// <param name="topics">The topics; a subscribed one that is not among them has no partitions.</param>
    /// <returns>The partitions by member id. An unchanged assignment is the same object as before.</returns>
    Dictionary<string, PartitionSet<Uuid>> Assign(IReadOnlyCollection<MemberSpec> group, ITopicDescriptions topics);
}
