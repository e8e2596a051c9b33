using Compat.Wire;

namespace Compat.Coordination.Tests.Groups.Consumer;

/// <summary>How long a large group takes to settle, when its members do what they are told and when.</summary>
public class SettlingTests
{
    private const int Members = 50;
    private const int Partitions = 1000;
    private const int TickMs = 10;

    [Fact]
    public void Fifty_members_have_their_shares_within_a_second_of_the_last_join_and_a_heartbeat_of_a_leave()
    {
        ShardDriver shard = ConsumerScenario.Shard(Partitions);
        var due = new Dictionary<ConsumerClient, long>();
        for (int member = 0; member < Members; member++)
        {
            ConsumerClient joined = new ConsumerClient(shard, $"m{member}").Join().Expect(ErrorCode.None);
            ConfirmAssignments(joined);
            due.Add(joined, shard.UptimeMs);
            Pass(shard, due, 100);
        }

        Assert.InRange(UntilShared(shard, due), 0, 1000);

        // At rest they heartbeat every five seconds.
        Pass(shard, due, 30_000);
        ConsumerClient leaving = due.Keys.First();
        due.Remove(leaving);
        leaving.Leave();
        Assert.InRange(UntilShared(shard, due), 0, 5000);
    }

    private static long UntilShared(ShardDriver shard, Dictionary<ConsumerClient, long> due)
    {
        long start = shard.UptimeMs;
        while (due.Keys.Sum(member => member.Assigned.Length) != Partitions || shard.Consumers().StateName != "Stable")
        {
            Pass(shard, due, TickMs);
            Assert.True(shard.UptimeMs - start < 60_000, "the group does not settle");
        }

        return shard.UptimeMs - start;
    }

    private static void ConfirmAssignments(ConsumerClient member)
    {
        while (member.Last.Assignment is not null)
        {
            member.Confirm().Expect(ErrorCode.None);
        }
    }

    /// <summary>Lets time pass. Each member heartbeats when it was told to, and confirms what it is given at once.</summary>
    private static void Pass(ShardDriver shard, Dictionary<ConsumerClient, long> due, long milliseconds)
    {
        for (long passed = 0; passed < milliseconds; passed += TickMs)
        {
            foreach (ConsumerClient member in due.Keys.Where(member => due[member] <= shard.UptimeMs).ToArray())
            {
                member.Beat().Expect(ErrorCode.None);
                ConfirmAssignments(member);
                due[member] = shard.UptimeMs + member.Last.HeartbeatIntervalMs;
            }

            shard.Advance(TickMs);
        }
    }
}
