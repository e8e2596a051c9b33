using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Replication.Recovery;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Partitions;

public sealed class StartLossesTests
{
    // The broker has registered at the offsets 10, 20 and 30. Its metadata log ended before one of them at the start.
    [Theory]
    [InlineData(15, false, false)]
    [InlineData(15, true, true)]
    [InlineData(5, false, true)]
    public void A_directory_is_an_older_copy_only_if_it_lacks_the_registration_of_a_process_that_has_served(long metadataEnd, bool hasSecondServed, bool isOlder)
    {
        using var fixture = new PartitionFixture();
        MetadataRecord[] records =
        [
            Broker(1, epoch: 10), Broker(2), .. TopicOf("t", Id(1), 1, 1, 2), Broker(1, epoch: 20, fenced: !hasSecondServed), Broker(1, epoch: 30, fenced: true),
        ];
        fixture.Apply(records);
        var delta = new MetadataDelta(MetadataImage.Empty);
        Array.ForEach(records, delta.Replay);
        var logger = new ListLogger();
        using var directories = new DirectoryAssignments(1, () => 30, fixture.Logs, controller: null!, fixture.Time);
        var losses = new ReplicaLosses(1, Id(1001), new StartLosses(1, fixture.Logs, metadataEnd, logger), fixture.Registry, directories);

        losses.OnMetadataUpdate(delta, fixture.Image);

        Assert.Equal(isOlder, logger.Lines.Any(line => line.Contains("is older than", StringComparison.Ordinal)));
    }
}
