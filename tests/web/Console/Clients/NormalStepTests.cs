using Compat.Brokers.Clients;
using Compat.Client.Cluster;
using Compat.Web.Tests.Console.Groups;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Web.Tests.Console.Clients;

public class NormalStepTests
{
    [Fact]
    public async Task Trying_ConsumerGroupDescribe_for_a_classic_group_is_no_failure()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync();
        await fixture.CreateTopicAsync("t");
        await new TestMember(fixture, "g", "worker").CommitAsync("t", 0, 0);

        var response = await fixture.Client.SendAsync(Destination.Group("g"), new ConsumerGroupDescribeRequest { GroupIds = ["g"] });

        Assert.Equal(ErrorCode.GroupIdNotFound, response.Groups[0].ErrorCode);
        await Eventually.True(() => fixture.Brokers[0].Clients.ReadRequests(new ClientQuery(), true).Exists(
            each => !each.IsFailed && each.Message?.Contains("asks again with DescribeGroups", StringComparison.Ordinal) == true));
    }
}
