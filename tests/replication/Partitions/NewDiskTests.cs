using Compat.Replication.Metadata;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Partitions;

/// <summary>The metadata places a partition in a log directory that the broker does not have.</summary>
public sealed class NewDiskTests : IDisposable
{
    private readonly PartitionFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public void A_partition_that_another_broker_can_lead_is_copied_without_an_error()
    {
        _fixture.Apply([Broker(1), Broker(2), .. OnFormerDisk(PartitionRegistration.NoLeader, isr: [2])]);
        Assert.False(_fixture.Registry.TryGet("t", 0, out _));

        _fixture.Apply(Change(leader: 2, isr: [2]));

        Assert.True(_fixture.Registry.TryGet("t", 0, out _));
        Assert.Equal(LogLevel.Information, Assert.Single(_fixture.Logger.Messages).Level);
    }

    [Fact]
    public void A_partition_that_gets_another_leader_before_the_registration_is_not_reported()
    {
        _fixture.Apply([Broker(2), .. OnFormerDisk(leader: 1, isr: [1, 2])]);

        _fixture.Apply(Change(leader: 2, isr: [2]));
        _fixture.Apply(Broker(1));

        Assert.True(_fixture.Registry.TryGet("t", 0, out _));
        Assert.Empty(_fixture.Logger.Messages);
    }

    [Fact]
    public void A_partition_that_gets_another_leader_with_the_registration_is_no_error()
    {
        _fixture.Apply([Broker(2), .. OnFormerDisk(leader: 1, isr: [1, 2])]);

        _fixture.Apply(Broker(1), Change(leader: 2, isr: [2]));

        Assert.True(_fixture.Registry.TryGet("t", 0, out _));
        Assert.DoesNotContain(_fixture.Logger.Messages, message => message.Level > LogLevel.Information);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_replica_that_is_gone_before_the_registration_is_not_reported(bool isTopicDeleted)
    {
        var reassignment = new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Leader = 2, Isr = [2], Replicas = [2], Directories = [Id(702)] };
        _fixture.Apply([Broker(2), .. OnFormerDisk(leader: 1, isr: [1, 2])]);

        _fixture.Apply(isTopicDeleted ? Remove(Id(1)) : Of(reassignment, 2));
        _fixture.Apply(Broker(1));

        Assert.Empty(_fixture.Logger.Messages);
    }

    [Theory]
    [InlineData(PartitionRegistration.NoLeader, new[] { 1 })]
    [InlineData(1, new[] { 1 })]
    [InlineData(1, new[] { 1, 2 })]
    public void A_partition_that_depends_on_this_replica_gets_no_empty_log_and_an_error(int leader, int[] isr)
    {
        _fixture.Apply([Broker(1), Broker(2), .. OnFormerDisk(leader, isr)]);

        Assert.Equal(0, _fixture.Logs.Count);
        Assert.Equal((LogLevel.Error, "Opening the log of t-0 failed"), Assert.Single(_fixture.Logger.Messages));
    }

    private static MetadataRecord[] OnFormerDisk(int leader, int[] isr) =>
    [
        .. TopicOf("t", Id(1), 1, 1, 2),
        Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Directories = [Id(701), Id(702)] }, 2),
        Change(leader, isr),
    ];

    private static MetadataRecord Change(int leader, int[] isr) =>
        Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Leader = leader, Isr = [.. isr] }, 2);
}
