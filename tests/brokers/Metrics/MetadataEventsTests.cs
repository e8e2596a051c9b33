using Compat.Brokers.Metrics;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Metrics;

public class MetadataEventsTests
{
    private const int Node = 1;
    private const long Now = 1_700_000_000_000;

    private static readonly Uuid Topic = new(1, 2);

    private readonly MetadataEvents _events;
    private MetadataImage _image = MetadataImage.Empty;
    private bool _isActive = true;

    public MetadataEventsTests()
    {
        _events = new MetadataEvents(Node, () => _isActive, new FakeTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(Now)));
        Publish(
            new TopicRecord { Name = "t", TopicId = Topic },
            new PartitionRecord { TopicId = Topic, PartitionId = 0, Replicas = [1, 2, 3], Isr = [1, 2], Leader = 1 });
    }

    [Fact]
    public void An_election_outside_of_the_in_sync_replicas_is_unclean()
    {
        Publish(new PartitionChangeRecord { TopicId = Topic, PartitionId = 0, Leader = 2 });
        Assert.Equal(0, _events.UncleanElections);
        Publish(new PartitionChangeRecord { TopicId = Topic, PartitionId = 0, Leader = PartitionRegistration.NoLeader, Isr = [2] });
        Publish(new PartitionChangeRecord { TopicId = Topic, PartitionId = 0, Leader = 3, Isr = [3], LeaderRecoveryState = 1 });
        Assert.Equal(1, _events.UncleanElections);

        // The same leader returns before it has reported its recovery.
        Publish(new PartitionChangeRecord { TopicId = Topic, PartitionId = 0, Leader = PartitionRegistration.NoLeader });
        Publish(new PartitionChangeRecord { TopicId = Topic, PartitionId = 0, Leader = 3 });
        Assert.Equal(1, _events.UncleanElections);
    }

    [Fact]
    public void A_reassignment_is_neither_an_unclean_election_nor_a_shrink()
    {
        Publish(new PartitionChangeRecord { TopicId = Topic, PartitionId = 0, Replicas = [1, 3], Isr = [1] });
        Publish(new PartitionChangeRecord { TopicId = Topic, PartitionId = 0, Replicas = [3], Isr = [3], Leader = 3 });
        Assert.Equal((0, 0), (_events.UncleanElections, _events.IsrShrinks));
    }

    [Fact]
    public void An_election_is_counted_by_the_active_controller_alone()
    {
        _isActive = false;
        Publish(new PartitionChangeRecord { TopicId = Topic, PartitionId = 0, Leader = 3, Isr = [3], LeaderRecoveryState = 1 });
        Assert.Equal((0, 0), (_events.UncleanElections, _events.Commits - 1));
    }

    [Fact]
    public void Changes_of_in_sync_replicas_are_counted_where_the_leader_is()
    {
        Publish(new PartitionChangeRecord { TopicId = Topic, PartitionId = 0, Isr = [1] });
        Publish(new PartitionChangeRecord { TopicId = Topic, PartitionId = 0, Isr = [1, 2, 3] });
        Publish(new PartitionChangeRecord { TopicId = Topic, PartitionId = 0, Isr = [1, 3] });
        Publish(new PartitionChangeRecord { TopicId = Topic, PartitionId = 0, Leader = 3, Isr = [3] });
        Assert.Equal((2, 1), (_events.IsrShrinks, _events.IsrExpands));
    }

    [Fact]
    public void The_time_to_a_commit_is_counted_from_the_append()
    {
        long before = _events.CommitMs;
        Publish(appendedMsAgo: 7, new PartitionChangeRecord { TopicId = Topic, PartitionId = 0, Isr = [1] });
        Assert.Equal(7, _events.CommitMs - before);
    }

    private void Publish(params IMetadataRecord[] records) => Publish(0, records);

    private void Publish(long appendedMsAgo, params IMetadataRecord[] records)
    {
        MetadataDelta delta = new(_image);
        foreach (IMetadataRecord record in records)
        {
            delta.Replay(new MetadataRecord(record, 0));
        }

        _image = delta.Apply(MetadataProvenance.Empty with { LastContainedLogTimeMs = Now - appendedMsAgo });
        _events.OnMetadataUpdate(delta, _image);
    }
}
