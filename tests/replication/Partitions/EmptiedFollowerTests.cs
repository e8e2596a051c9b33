using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Partitions;

/// <summary>A follower with three records empties its log, while an earlier fetch may still wait at its leader.</summary>
public sealed class EmptiedFollowerTests : IDisposable
{
    private const int FormerEnd = 3;

    private readonly PartitionFixture _fixture = new();
    private readonly Partition _partition;

    public EmptiedFollowerTests()
    {
        _fixture.Apply([Broker(1), Broker(2), Broker(3), .. TopicOf("t", Id(1), 1, 2, 3, 1)]);
        _partition = _fixture["t", 0];
        CopyUpTo(FormerEnd);
        Empty();
    }

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public void The_claim_holds_until_the_log_has_its_former_end()
    {
        CopyUpTo(FormerEnd - 1);
        Assert.True(_partition.HasClaimedMore);

        CopyUpTo(FormerEnd);
        Assert.False(_partition.HasClaimedMore);
    }

    [Fact]
    public void A_second_emptying_keeps_the_higher_claim()
    {
        CopyUpTo(1);
        Empty();

        CopyUpTo(FormerEnd - 1);

        Assert.True(_partition.HasClaimedMore);
    }

    [Fact]
    public void The_claim_ends_with_its_leader_epoch()
    {
        _fixture.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Leader = 3 }, 2));
        Assert.False(_partition.HasClaimedMore);

        CopyUpTo(1);
        Empty();
        CopyUpTo(1);
        Assert.False(_partition.HasClaimedMore);
    }

    private void Empty() => Assert.True(_fixture.Registry.TryEmpty(_partition, _partition.LeaderEpoch));

    private void CopyUpTo(long end)
    {
        while (_partition.Log.LogEndOffset < end)
        {
            Assert.Equal(ErrorCode.None, _partition.Log.AppendAsFollower(PartitionFixture.BatchAt(_partition.Log.LogEndOffset)).ErrorCode);
        }

        Assert.Equal(ErrorCode.None, _partition.AppendAsFollower(_partition.LeaderEpoch, new FetchResponse.PartitionData { HighWatermark = end }));
    }
}
