using Compat.Coordination.Groups.Common;
using Compat.Wire;

namespace Compat.Coordination.Groups.Assignors;

/// <summary>
/// Gives each member a range of each topic. Topics with equal partition counts get equal ranges, as joins require. Ranges follow the order of instance ids and then of
/// member ids, as in Apache Kafka.
/// </summary>
internal sealed class RangeAssignor : IPartitionAssignor
{
    /// <inheritdoc/>
    public string Name => "range";

    /// <inheritdoc/>
    public Dictionary<string, PartitionSet<Uuid>> Assign(IReadOnlyCollection<MemberSpec> group, ITopicDescriptions topics)
    {
        var table = new AssignmentTable(group, topics);
        var racks = RackMap.Of(table, topics);
        foreach (IGrouping<int[], AssignmentTable.Topic> together in table.Topics.GroupBy(topic => topic.Subscribers, new SameMembers()))
        {
            new RangeDivision(table, racks, [.. together]).Divide();
        }

        return table.ToAssignment();
    }

    private sealed class SameMembers : IEqualityComparer<int[]>
    {
        public bool Equals(int[]? left, int[]? right) => ReferenceEquals(left, right) || left.AsSpan().SequenceEqual(right);

        public int GetHashCode(int[] members) => HashCode.Combine(members.Length, members[0], members[^1]);
    }
}
