using Compat.Clients.Tests.Broker;
using Compat.Clients.Tests.Drivers;

namespace Compat.Clients.Tests;

/// <summary>The life of a group of each client: joins, a crash, a leave, commits, resumption. A class of its own, so that it runs beside the others.</summary>
public class GroupLifeTests(SharedBroker broker) : GroupTopics(broker)
{
    public static TheoryData<string> Clients => ClientKinds.All;

    [Theory]
    [MemberData(nameof(Clients))]
    public async Task A_group_shares_its_partitions_through_joins_a_crash_and_a_leave_and_loses_nothing(string name)
    {
        ClientKind kind = ClientKinds.Named(name);
        string topic = await CreateTopicAsync($"group-{name}", Partitions);
        await using Group group = new(kind, Bootstrap, Names.Unique($"members-{name}"), topic, kind.Strategies[0]);

        ClientProcess first = await group.JoinAsync(LongSessionMs);
        await ProduceAsync(topic, "a", 100);
        await group.WaitUntilSharedAsync(Partitions);
        await group.WaitUntilSeenAsync("a", 100);
        await group.CommitToEndAsync(Partitions);

        ClientProcess second = await group.JoinAsync(LongSessionMs);
        await group.WaitUntilSharedAsync(Partitions);
        ClientProcess crashing = await group.JoinAsync(ShortSessionMs);
        Assert.All((await group.WaitUntilSharedAsync(Partitions)).Values, Assert.NotEmpty);
        await ProduceAsync(topic, "b", 100);
        await group.WaitUntilSeenAsync("b", 100);
        await group.CommitToEndAsync(Partitions);

        await ProduceAsync(topic, "c", 100);
        await group.WaitUntilSeenAsync("c", 100);
        string[] uncommitted = [.. crashing.Records.Where(record => record.Text[0] == 'c').Select(record => record.Text)];
        group.Crash(crashing);
        await group.WaitUntilSharedAsync(Partitions);
        if (kind.CommitsOnDemand)
        {
            Assert.NotEmpty(uncommitted);
            await Wait.UntilAsync(
                () => uncommitted.All(text => group.Members.Any(member => member.Records.Any(record => record.Text == text))),
                "what the crashed member had not committed is delivered again");
        }

        await group.CommitToEndAsync(Partitions);
        await group.LeaveAsync(second);
        Assert.Equal(Partitions, (await group.WaitUntilSharedAsync(Partitions))[first].Count);
        await group.LeaveAsync(first);

        ClientProcess resumed = await group.JoinAsync(LongSessionMs);
        await group.WaitUntilSharedAsync(Partitions);
        await ProduceAsync(topic, "d", 100);
        await group.WaitUntilSeenAsync("d", 100);
        if (kind.CommitsOnDemand)
        {
            Assert.DoesNotContain(resumed.Records, record => record.Text[0] != 'd');
        }
    }
}
