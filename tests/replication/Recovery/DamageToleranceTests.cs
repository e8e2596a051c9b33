using Compat.Replication.Recovery;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Metadata.Records;
using static Compat.Replication.Tests.Recovery.HealingFixture;

namespace Compat.Replication.Tests.Recovery;

/// <summary>A damaged leader is the only replica in sync.</summary>
public sealed class DamageToleranceTests : IAsyncDisposable
{
    private readonly HealingFixture _cluster = new(leader: 1);

    public DamageToleranceTests()
    {
        _cluster.Change(isr: [1]);
        _cluster.Peers[2] = Damaged();
        _cluster.Peers[3] = Damaged();
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Its_damage_is_final_if_all_replicas_are_damaged()
    {
        await TolerateAsync();

        await _cluster.UntilAsync(() => _cluster.Losses.IsToleranceConfirmed(_cluster.Replica.Id, _cluster.State.LeaderEpoch));
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData(PerSegment)]
    public async Task Its_damage_is_final_if_the_undamaged_replica_ends_before_it(long end)
    {
        _cluster.Peers[3] = Verified(end);

        await TolerateAsync();

        await PassAsync(TimeSpan.FromSeconds(4));
        Assert.True(_cluster.Log.Damage.IsFinal);
        Assert.InRange(_cluster.Verdicts, 0, 1);
    }

    [Fact]
    public async Task A_replica_that_has_the_batch_prevents_that_until_it_meets_later_damage()
    {
        _cluster.Peers[3] = Verified(PerSegment + 1);
        _cluster.Damage();
        await _cluster.UntilAsync(() => _cluster.Healing == ReplicaState.Damaged);
        await PassAsync(TimeSpan.FromSeconds(2));
        Assert.False(_cluster.Log.Damage.IsFinal);

        _cluster.Corrupt(2 * PerSegment);
        _cluster.Node.Time.Advance(TimeSpan.FromMinutes(1));

        await _cluster.UntilAsync(() => _cluster.Log.Damage.IsFinal);
    }

    [Fact]
    public async Task It_waits_for_an_absent_replica_until_that_is_removed()
    {
        _cluster.Apply(Broker(3, epoch: 11, fenced: true));
        _cluster.Damage();

        await _cluster.UntilLoggedAsync("have not described their logs: 3. Start them");
        Assert.False(_cluster.Log.Damage.IsFinal);

        _cluster.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Replicas = [1], Directories = [_cluster.State.DirectoryOf(1)] }, 2));
        Assert.True(_cluster.Log.Damage.IsFinal);
    }

    [Fact]
    public async Task It_heals_once_a_replica_returns_with_a_whole_log()
    {
        await TolerateAsync();

        _cluster.Peers[3] = Verified();
        await _cluster.UntilAsync(() => !_cluster.Log.Damage.IsFinal);
        _cluster.Change(isr: [1, 3]);

        await _cluster.RequireHealedAsync();
    }

    [Fact]
    public async Task A_replica_that_has_a_hole_where_it_has_records_is_verified_only_once()
    {
        await TolerateAsync();

        DescribeReplicasResponse.ReplicaLog holed = Verified();
        holed.Gaps.Add(new() { FromOffset = 0, ToOffset = 1 });
        _cluster.Peers[3] = holed;

        await _cluster.UntilAsync(() => _cluster.Verdicts > 0);
        await PassAsync(TimeSpan.FromSeconds(4));
        Assert.Equal((1, true), (_cluster.Verdicts, _cluster.Log.Damage.IsFinal));
    }

    [Fact]
    public async Task Its_followers_adopt_no_tolerance_while_a_replica_in_sync_is_being_verified()
    {
        await TolerateAsync();

        _cluster.Peers[3] = new() { EndOffset = End };
        _cluster.Change(isr: [1, 3], leader: 1);

        await PassAsync(TimeSpan.FromSeconds(3));
        Assert.False(_cluster.Losses.IsToleranceConfirmed(_cluster.Replica.Id, _cluster.State.LeaderEpoch));
    }

    [Fact]
    public async Task It_is_whole_once_the_damaged_records_are_deleted()
    {
        await TolerateAsync();
        await _cluster.UntilAsync(() => _cluster.Losses.IsToleranceConfirmed(_cluster.Replica.Id, _cluster.State.LeaderEpoch));

        _cluster.Log.AdvanceHighWatermark(End);
        _cluster.Log.DeleteRecordsBefore(PerSegment + 1);

        await _cluster.UntilAsync(() => _cluster.Healing == ReplicaState.Whole);
        Assert.False(_cluster.Log.Damage.IsFinal);
    }

    [Fact]
    public async Task A_restart_judges_the_damage_again()
    {
        await TolerateAsync();

        // The bit is flipped back for the start, whose recovery would truncate an unflushed corrupt batch.
        _cluster.Corrupt(PerSegment);
        await using var restarted = new HealingFixture(leader: 1, earlier: _cluster);
        Assert.False(restarted.Log.Damage.IsFinal);
        restarted.Peers[2] = Damaged();
        restarted.Peers[3] = Damaged();
        restarted.Damage();

        await restarted.UntilAsync(() => restarted.Log.Damage.IsFinal);
    }

    private Task TolerateAsync()
    {
        _cluster.Damage();
        return _cluster.UntilAsync(() => _cluster.Log.Damage.IsFinal);
    }

    private Task PassAsync(TimeSpan duration)
    {
        long start = _cluster.Node.Time.GetTimestamp();
        return _cluster.UntilAsync(() => _cluster.Node.Time.GetElapsedTime(start) >= duration);
    }
}
