using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Sharing.Model;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Brokers.Tests.Sharing.ShareGroupTests;

namespace Compat.Brokers.Tests.Sharing;

/// <summary>Resets and deletions while former members keep their sessions.</summary>
public class ShareResetTests
{
    private const int LeaveEpoch = -1;
    private const sbyte Accept = 1;

    [Fact]
    public async Task Workers_get_exactly_the_due_records_through_resets_deletions_and_leader_changes()
    {
        await using var cluster = new QueueCluster();
        await cluster.StartAsync();
        await TestSeeds.RunAsync(quick: 1, all: 10, async seed =>
        {
            using var model = new QueueModel(cluster, seed);
            await model.RunAsync();
        });
    }

    [Fact]
    public async Task A_waiting_fetch_of_a_former_member_locks_no_records_after_a_reset()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        using TestClient suspended = await broker.ConnectAsync();
        ShareMember former = await ReadTwoAndLeaveAsync(broker, suspended);
        int deadlines = broker.Parts.Requests.Deadlines.Count;
        Task<ShareFetchResponse> waiting = former.FetchAsync(2, maxWaitMs: 60_000);
        await Eventually.True(() => broker.Parts.Requests.Deadlines.Count > deadlines);

        await ResetToStartAsync(client);

        Assert.Empty(ShareMember.Records(await waiting));
        var next = new ShareMember(broker, client, "next");
        await next.JoinAsync();
        Assert.Equal([(0L, "a", 1), (1L, "b", 1)], await next.ReadSomeAsync());
    }

    [Fact]
    public async Task An_acceptance_of_records_from_before_a_reset_is_refused()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        ShareMember member = await ReadTwoAndLeaveAsync(broker, client);

        await ResetToStartAsync(client);

        Assert.Equal(ErrorCode.InvalidRecordState, await member.AcknowledgeAsync(2, 0, 1, Accept));
        await member.JoinAsync();
        Assert.Equal([(0L, "a", 1), (1L, "b", 1)], await member.ReadSomeAsync());
    }

    [Fact]
    public async Task A_second_reset_to_the_same_offset_discards_the_acceptances_since_the_first()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        ShareMember former = await ReadTwoAndLeaveAsync(broker, client);
        await ResetToStartAsync(client);
        await former.ReadSomeAsync();
        Assert.Equal(ErrorCode.None, await former.AcknowledgeAsync(2, 1, 1, Accept));

        await ResetToStartAsync(client);

        Assert.Equal([(0L, "a", 1), (1L, "b", 1)], await former.ReadSomeAsync());
    }

    [Fact]
    public async Task A_group_joins_and_continues_although_resets_have_raised_the_state_epoch_above_its_own()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await ProduceAsync(client, "a");
        for (int reset = 0; reset < 5; reset++)
        {
            await ResetToStartAsync(client);
        }

        var member = new ShareMember(broker, client, "m");
        await member.JoinAsync();

        Assert.Equal([(0L, "a", 1)], await member.ReadSomeAsync());
        Assert.Equal(ErrorCode.None, await member.AcknowledgeAsync(2, 0, 0, Accept));
    }

    private static async Task<ShareMember> ReadTwoAndLeaveAsync(MemoryBroker broker, TestClient client)
    {
        var member = new ShareMember(broker, client, "former");
        await member.ConfigureAsync(("share.auto.offset.reset", "earliest"));
        await member.JoinAsync();
        await ProduceAsync(client, "a", "b");
        Assert.Equal(2, (await member.ReadSomeAsync()).Count);
        Assert.Equal(ErrorCode.None, (await member.HeartbeatAsync(LeaveEpoch)).ErrorCode);
        return member;
    }

    private static async Task ResetToStartAsync(TestClient client) => Assert.Equal(ErrorCode.None, (await AlterAsync(client, 0, offset: 0))[0]);
}
