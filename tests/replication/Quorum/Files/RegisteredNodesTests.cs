using Compat.Log;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Quorum.Files;

/// <summary>What a candidate's log proves about node 2. A wrong proof discounts that node's vote, so two of three voters could elect nobody.</summary>
public sealed class RegisteredNodesTests
{
    private const int Node = 2;

    private readonly MetadataLog _log;

    public RegisteredNodesTests()
    {
        var time = new FakeTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
        _log = MetadataLog.Open(
            new MetadataQuorumOptions { NodeId = 1, LogDirectory = "/data", DirectoryId = Id(50), MaxRetentionBytes = 0 },
            new LogContext(new MemoryStorage(time), time, new Random(3), NullLogger.Instance));
    }

    private static MetadataRecord Other => Of(new NoOpRecord());

    private static MetadataRecord Controller => Of(new RegisterControllerRecord { ControllerId = Node });

    [Fact]
    public void A_controller_has_had_the_start_of_the_epoch_in_which_it_registered()
    {
        Append(epoch: 1, Other, Other);
        Append(epoch: 2, Other, Other, Controller, Other);

        Assert.Equal([0, 1, 2], ReachedBy(Node));
        Assert.Empty(ReachedBy(Node + 1));
    }

    [Theory]
    [InlineData(BrokerRegistration.UnfenceChange, 2)]
    [InlineData(BrokerRegistration.FenceChange, 0)]
    public void A_broker_has_had_its_registration_once_it_is_unfenced(sbyte change, long last)
    {
        MetadataRecord fencing = Of(new BrokerRegistrationChangeRecord { BrokerId = Node, BrokerEpoch = 2, Fenced = change });
        Append(epoch: 1, Other, Other, Broker(Node, epoch: 2, fenced: true), Other, fencing, Other);

        Assert.Equal(last, ReachedBy(Node).Max());
        Assert.Empty(ReachedBy(Node + 1));
    }

    [Fact]
    public void The_start_of_a_trimmed_log_is_no_start_of_an_epoch()
    {
        Append(epoch: 1, Other, Other, Other, Controller);
        _log.AdvanceHighWatermark(_log.EndOffset);
        TakeSnapshot(1);
        TakeSnapshot(2);

        Assert.Equal(2, _log.StartOffset);
        Assert.False(new RegisteredNodes(_log).HasReached(Node, 2));
    }

    private void Append(int epoch, params MetadataRecord[] records)
    {
        foreach (MetadataRecord record in records)
        {
            _log.Append(MetadataBatchCodec.Encode(_log.EndOffset, epoch, 0, [record])!, epoch, isLeader: true);
        }
    }

    private void TakeSnapshot(long offset)
    {
        using SnapshotFileWriter writer = _log.CreateSnapshot(new OffsetAndEpoch(offset, 1), 0, VoterSet.Empty, _ => { });
        writer.Freeze();
    }

    private List<long> ReachedBy(int node)
    {
        var nodes = new RegisteredNodes(_log);
        return [.. Enumerable.Range(0, (int)_log.EndOffset).Select(offset => (long)offset).Where(offset => nodes.HasReached(node, offset))];
    }
}
