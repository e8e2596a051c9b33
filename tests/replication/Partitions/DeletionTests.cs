using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Partitions;

/// <summary>Broker 1 leads, and deletes records that all three replicas have. Broker 3 is the one that may miss the deletion.</summary>
public sealed class DeletionTests : IDisposable
{
    private const long Start = 2;
    private const long End = 3;

    private readonly PartitionFixture _fixture = new();

    public DeletionTests()
    {
        _fixture.Apply([Broker(1), Broker(2), Broker(3), .. TopicOf("t", Id(1), 1, 1, 2, 3)]);
        Leader.AppendAsLeader(PartitionFixture.Batch("a", "b", "c"), 1, AppendOrigin.Client);
        Fetch(2, logStart: 0);
        Fetch(3, logStart: 0);
        Assert.Equal((ErrorCode.None, Start), Leader.DeleteRecordsBefore(Start));
    }

    private Partition Leader => _fixture["t", 0];

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData(1, false, ErrorCode.None)]
    [InlineData(2, false, ErrorCode.None)]
    [InlineData(3, true, ErrorCode.RequestTimedOut)]
    [InlineData(3, false, ErrorCode.RequestTimedOut)]
    public async Task A_stopped_replica_is_waited_for_unless_enough_others_are_in_sync(int minIsr, bool isEligible, ErrorCode expected)
    {
        _fixture.Apply(Config("t", "min.insync.replicas", $"{minIsr}"), Broker(3, fenced: true));
        Change(new() { Isr = [1, 2], EligibleLeaderReplicas = isEligible ? [3] : [] });

        Fetch(2, Start);

        Assert.Equal(expected, await ConfirmAsync());
    }

    [Fact]
    public async Task A_waiting_deletion_is_confirmed_when_the_eligible_replica_has_stored_it()
    {
        _fixture.Apply(Broker(3, fenced: true));
        Change(new() { Isr = [1, 2], EligibleLeaderReplicas = [3] });
        Fetch(2, Start);
        Task<ErrorCode> deleted = Leader.WaitUntilDeletedAsync(Start, Timeout.InfiniteTimeSpan).AsTask();
        Assert.Equal(ErrorCode.RequestTimedOut, await ConfirmAsync());

        Fetch(3, Start);

        Assert.Equal(ErrorCode.None, await deleted.WaitAsync(Eventually.Patience));
    }

    [Fact]
    public async Task A_fenced_replica_is_waited_for_while_the_controller_may_have_added_it_to_the_isr()
    {
        Change(new() { Isr = [1, 2] });
        Fetch(3, logStart: 0);
        Assert.Single(_fixture.IsrChanges.Proposals);
        _fixture.Apply(Broker(3, fenced: true));

        Fetch(2, Start);

        Assert.Equal(ErrorCode.RequestTimedOut, await ConfirmAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_replica_joins_the_isr_only_after_it_has_stored_a_confirmed_deletion(bool hasNewLeaderEpoch)
    {
        _fixture.Apply(Broker(3, fenced: true));
        Change(new() { Isr = [1, 2] });
        Fetch(2, Start);
        Assert.Equal(ErrorCode.None, await ConfirmAsync());
        if (hasNewLeaderEpoch)
        {
            Change(new() { Leader = 1 });
        }
        _fixture.Apply(Broker(3));

        Fetch(3, logStart: 0);
        Assert.Empty(_fixture.IsrChanges.Proposals);

        Fetch(3, Start);
        Assert.Single(_fixture.IsrChanges.Proposals);
    }

    private ValueTask<ErrorCode> ConfirmAsync() => Leader.WaitUntilDeletedAsync(Start, TimeSpan.Zero);

    private void Change(PartitionChangeRecord change)
    {
        change.TopicId = Id(1);
        change.PartitionId = 0;
        _fixture.Apply(Of(change, 2));
    }

    private void Fetch(int replica, long logStart) =>
        Assert.Equal(ErrorCode.None, Leader.OnFollowerFetch(new FollowerFetch(replica, ReplicaEpoch: -1, End, logStart, Leader.NowMs), End));
}
