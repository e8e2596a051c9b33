using Compat.Coordination.Groups.Assignors;
using Compat.Coordination.Groups.Common;
using Compat.Wire;

namespace Compat.Coordination.Tests.Groups.Assignors;

public sealed class RangeAssignorTests
{
    [Fact]
    public void Ranges_follow_instance_ids_and_then_member_ids_whatever_members_had_before()
    {
        var topics = new TestTopics();
        Uuid seven = topics.Add(7);
        Uuid four = topics.Add(4);
        PartitionSet<Uuid> first = PartitionSet<Uuid>.From([(seven, 0), (seven, 1), (seven, 2)]);
        MemberSpec[] members =
        [
            new("c", "i0", null, [seven, four], PartitionSet<Uuid>.Empty),
            new("b", "i1", null, [seven, four], PartitionSet<Uuid>.Empty),
            new("a", null, null, [seven, four], first),
        ];
        Dictionary<string, PartitionSet<Uuid>> assignment = new RangeAssignor().Assign(members, topics);
        string RangesOf(Uuid topic) => string.Join(" | ", members.Select(member => string.Join(' ', assignment[member.MemberId][topic])));
        Assert.Equal("0 1 2 | 3 4 | 5 6", RangesOf(seven));
        Assert.Equal("0 1 | 2 | 3", RangesOf(four));
    }
}
