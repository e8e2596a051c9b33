using Compat.Load.Scenarios;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Load.Growth;

/// <summary>A measured operation. It throws if a broker answers with an error.</summary>
internal sealed record GrowthOperation(string Name, Func<Task> RunAsync)
{
    private const int DeletionsPerRound = 30;
    private const int SessionTimeoutMs = 10_000;

    /// <summary>Prepares a round, and returns how often the operation can run in it.</summary>
    public Func<Task<int>> PrepareAsync { get; init; } = () => Task.FromResult(int.MaxValue);

    /// <summary>The wait after the preparation and after a round, for work that brokers do after their responses.</summary>
    public TimeSpan BackgroundTime { get; init; }

    /// <summary>Creates the operations, with their topic and group.</summary>
    public static async Task<GrowthOperation[]> CreateAllAsync(GrowthResources resources)
    {
        var client = resources.Client;
        var (topic, leader) = await resources.CreateTopicAsync();
        var (group, coordinator) = await resources.CreateGroupAsync(client, topic);
        var produce = StartScenario.Request(topic, partitions: 1);
        produce.Acks = -1;
        long offset = 0;
        Queue<string> deletable = new();
        return
        [
            new("write", async () => RoutingClient.Check((await client.SendAsync(produce, leader)).Responses[0].PartitionResponses[0].ErrorCode, "a write")),
            new("fetch", async () => RoutingClient.Check((await client.FetchAsync(topic, 0, leader)).ErrorCode, "a fetch")),
            new("commit", async () => RoutingClient.Check(await client.CommitAsync(group, topic, ++offset, coordinator), "a commit")),
            new("join", () => JoinAndLeaveAsync(client, group, coordinator)),
            new("topic deletion", () => resources.DeleteTopicAsync(deletable.Dequeue()))
            {
                PrepareAsync = CreateDeletableAsync,
                BackgroundTime = TimeSpan.FromMilliseconds(100),
            },
        ];

        async Task<int> CreateDeletableAsync()
        {
            var names = await resources.CreateTopicsAsync(Enumerable.Repeat(1, DeletionsPerRound - deletable.Count));
            names.ForEach(deletable.Enqueue);
            return deletable.Count;
        }
    }

    public static async Task JoinAndLeaveAsync(RoutingClient client, string group, string coordinator)
    {
        var join = GroupsScenario.Join(group, "");
        join.SessionTimeoutMs = SessionTimeoutMs;
        var joined = await client.SendAsync(join, coordinator);
        if (joined.ErrorCode == ErrorCode.MemberIdRequired)
        {
            join.MemberId = joined.MemberId;
            joined = await client.SendAsync(join, coordinator);
        }

        RoutingClient.Check(joined.ErrorCode, "a join");
        var synced = await client.SendAsync(GroupsScenario.Sync(group, joined.MemberId, joined), coordinator);
        RoutingClient.Check(synced.ErrorCode, "a sync");
        var left = await client.SendAsync(new LeaveGroupRequest { GroupId = group, MemberId = joined.MemberId }, coordinator, version: 2);
        RoutingClient.Check(left.ErrorCode, "leaving the group");
    }
}
