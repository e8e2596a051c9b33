using Compat.Platform.Files;
using Compat.Replication.Recovery;
using static Compat.Replication.Tests.Recovery.HealingFixture;

namespace Compat.Replication.Tests.Recovery;

/// <summary>Kafka adds a replica to the ISR although it is reported as lost.</summary>
public sealed class HealingBesideKafkaTests : IAsyncDisposable
{
    private readonly HealingFixture _cluster = new(leader: 2);

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_replica_that_is_added_at_every_fetch_heals()
    {
        _cluster.AddsLostReplica = true;
        _cluster.Damage();

        await _cluster.UntilAsync(() => _cluster.IsLost && _cluster.IsInIsr);

        await _cluster.RequireHealedAsync();
        Assert.Equal(End / PerSegment, _cluster.KeptFiles.Count);
    }

    [Fact]
    public async Task A_replica_that_was_added_before_its_healing_heals_from_a_leader_that_verifies()
    {
        _cluster.Peers[2] = new() { EndOffset = End };
        _cluster.Damage();
        await _cluster.UntilAsync(() => _cluster.IsLost);

        _cluster.AddToIsr();
        _cluster.Peers[2] = Verified();

        await _cluster.RequireHealedAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_replica_that_a_late_fetch_adds_during_its_copy_leaves_the_ISR_again(bool hasLeaderChanged)
    {
        await _cluster.CopyHalfAsync();

        _cluster.AddToIsr();
        if (hasLeaderChanged)
        {
            _cluster.Change(leader: 3);
        }

        await _cluster.UntilAsync(() => !_cluster.IsInIsr);
        _cluster.ServedEnd = End;
        await _cluster.RequireHealedAsync();
    }

    [Fact]
    public async Task A_replica_that_is_added_just_after_its_copy_returns_to_its_directory()
    {
        await _cluster.CopyHalfAsync();
        _cluster.ServedEnd = End;
        await _cluster.UntilAsync(() => _cluster.Log.LogEndOffset == End);

        Assert.True(_cluster.IsLost);
        _cluster.AddToIsr();

        await _cluster.RequireHealedAsync();
    }

    [Fact]
    public async Task Without_room_the_old_records_stay_because_the_leader_cannot_verify()
    {
        _cluster.AddsLostReplica = true;
        _cluster.Node.Storage.Room = new StorageVolume(1_000, 100);
        _cluster.Damage();

        await _cluster.UntilLoggedAsync("bytes free");
        Assert.Equal((ReplicaState.Damaged, End, false), (_cluster.Healing, _cluster.Log.LogEndOffset, _cluster.IsInIsr));

        _cluster.Node.Storage.Room = new StorageVolume(-1, -1);
        await _cluster.RequireHealedAsync();
    }
}
