using Compat.Client.Consuming;
using Compat.Wire;

namespace Compat.Client.Tests;

public sealed class AssignorTests
{
    [Theory]
    [InlineData("range", "", "0,1,2 3,4")]
    [InlineData("roundrobin", "", "0,2,4 1,3")]
    [InlineData("sticky", "01234", "3,4 0,1,2")]
    [InlineData("cooperative-sticky", "01234", " 0,1,2")]
    [InlineData("cooperative-sticky", "012", "3,4 0,1,2")]
    public void Partitions_are_shared(string assignor, string ownedBySecond, string expected)
    {
        List<Assignee> members = [new("a", null, ["t"], []), new("b", null, ["t"], [.. ownedBySecond.Select(digit => new TopicPartition("t", digit - '0'))])];

        Assignor.Assign(assignor, [new("0", null, ["other"], []), .. members], [.. Enumerable.Range(0, 5).Select(partition => new TopicPartition("t", partition))]);

        Assert.Equal(expected, string.Join(' ', members.Select(member => string.Join(',', member.Assigned.Select(each => each.Partition).Order()))));
    }
}
