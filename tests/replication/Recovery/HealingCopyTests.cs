using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Recovery;
using Compat.Replication.Tests.Partitions;
using static Compat.Replication.Tests.Metadata.Records;
using static Compat.Replication.Tests.Recovery.HealingFixture;

namespace Compat.Replication.Tests.Recovery;

/// <summary>A damaged follower of a leader that verifies its log.</summary>
public sealed class HealingCopyTests : IAsyncDisposable
{
    private readonly HealingFixture _cluster = new(leader: 2);

    public HealingCopyTests() => _cluster.Peers[2] = Verified();

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_restart_continues_the_copy_and_deletes_the_old_records_at_its_end()
    {
        await _cluster.CopyHalfAsync();
        Assert.Equal(End / PerSegment, _cluster.KeptFiles.Count);

        await using var restarted = new HealingFixture(leader: 2, earlier: _cluster);

        Assert.Equal((ReplicaState.Copying, End / 2), (restarted.Healing, restarted.Log.LogEndOffset));
        await restarted.RequireHealedAsync();
        Assert.Empty(restarted.KeptFiles);
    }

    [Fact]
    public async Task A_restart_does_not_continue_a_copy_that_was_damaged_too()
    {
        await _cluster.CopyHalfAsync();
        _cluster.Damage();
        await _cluster.UntilLoggedAsync("its old records stay");

        await using var restarted = new HealingFixture(leader: 2, earlier: _cluster);

        Assert.Equal(ReplicaState.Damaged, restarted.Healing);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_disk_without_room_keeps_no_old_records(bool isOnlyRefused)
    {
        if (isOnlyRefused)
        {
            _cluster.Node.Disk.Fault = (_, path) => path.Contains(".damaged", StringComparison.Ordinal) ? new StorageFullException("quota") : null;
        }
        else
        {
            _cluster.Node.Storage.Room = new StorageVolume(1_000, 100);
        }

        await _cluster.CopyHalfAsync();

        Assert.Equal((0, 1), (_cluster.KeptFiles.Count, _cluster.Verdicts));
        _cluster.ServedEnd = End;
        await _cluster.RequireHealedAsync();
    }

    [Fact]
    public async Task A_disk_that_fills_during_the_copy_gives_the_old_records_up_after_a_new_verdict()
    {
        await _cluster.CopyHalfAsync();

        _cluster.Node.Storage.Room = new StorageVolume(1_000, 100);

        await _cluster.UntilAsync(() => _cluster.KeptFiles is []);
        Assert.Equal(2, _cluster.Verdicts);
    }

    [Fact]
    public async Task A_replica_that_is_elected_before_it_has_caught_up_keeps_its_old_records()
    {
        await _cluster.CopyHalfAsync();

        _cluster.Change(isr: [1], leader: 1);

        await _cluster.UntilLoggedAsync("its old records stay");
        Assert.Equal([$"{0:D20}.log.damaged", $"{2:D20}.log.damaged", $"{4:D20}.log.damaged"], _cluster.KeptFiles.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_failing_copy_makes_the_leader_verify_less_and_less_often()
    {
        _cluster.Node.Disk.Fault = (_, path) => path.Contains(".damaged", StringComparison.Ordinal) ? new IOException("refused") : null;
        long start = _cluster.Node.Time.GetTimestamp();
        _cluster.Damage();

        await _cluster.UntilAsync(() => _cluster.Verdicts >= 4);

        Assert.InRange(_cluster.Node.Time.GetElapsedTime(start), TimeSpan.FromSeconds(1 + 2 + 4), TimeSpan.MaxValue);
        Assert.Equal(End, _cluster.Log.LogEndOffset);
    }

    [Fact]
    public async Task An_old_verdict_does_not_hide_later_damage()
    {
        ReplicaId id = _cluster.Replica.Id;
        var other = new ReplicaId(Id(2), 0);
        _cluster.Apply(TopicOf("u", Id(2), 1, 2, 1));
        Assert.Null(_cluster.Checks.TakeVerdict(id));

        // The checks run in order, so the first verdict is waiting once there is a second one.
        await _cluster.UntilAsync(() => _cluster.Checks.TakeVerdict(other) is not null);
        _cluster.Corrupt(PerSegment);
        _cluster.Node.Time.Advance(TimeSpan.FromMinutes(1));

        Assert.Null(_cluster.Checks.TakeVerdict(id));
    }

    [Fact]
    public async Task A_suspected_batch_is_checked_while_another_log_is_verified()
    {
        _cluster.Apply(TopicOf("u", Id(2), 1, 2, 1));
        _cluster.Node["u", 0].Log.AppendAsFollower(PartitionFixture.BatchAt(0));
        using var reading = new ManualResetEventSlim();
        using var mayRead = new ManualResetEventSlim();
        _cluster.Node.Disk.Before = (operation, path) =>
        {
            if (operation == StorageOperation.Read && path.Contains("u-0", StringComparison.Ordinal))
            {
                reading.Set();
                mayRead.Wait();
            }
        };
        try
        {
            _cluster.Checks.TakeVerdict(new ReplicaId(Id(2), 0));
            await _cluster.UntilAsync(() => reading.IsSet);

            _cluster.Damage();

            await _cluster.UntilAsync(() => _cluster.IsLost);
        }
        finally
        {
            _cluster.Node.Disk.Before = (_, _) => { };
            mayRead.Set();
        }
    }
}
