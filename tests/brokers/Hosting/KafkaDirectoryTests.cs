using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Tests.Hosting;

public class KafkaDirectoryTests
{
    /// <summary>Kafka 4 formats with new kinds of groups.</summary>
    [Fact]
    public async Task A_directory_with_features_that_are_missing_here_is_opened_without_them()
    {
        MemoryBroker broker = await MemoryBroker.StartAsync();
        IMetadataQuorum quorum = broker.Parts.Quorum;
        Proposal written = quorum.Append(quorum.Leader.Epoch, [Feature("soon.version", 1), Feature("tomorrow.version", 1)]);
        Assert.Equal(ProposalOutcome.Committed, await quorum.WaitAsync(written, TestContext.Current.CancellationToken));
        await broker.DisposeAsync();

        await using MemoryBroker again = await broker.RestartAsync();
        Assert.Equal([FeatureCatalog.EligibleLeaderReplicas, FeatureCatalog.GroupVersion, FeatureCatalog.ShareVersion, FeatureCatalog.StreamsVersion, FeatureCatalog.TransactionVersion], again.Parts.Image.Features.Finalized.Keys);
        Assert.Single(again.Loggers.Lines, line => line.Level == LogLevel.Warning && line.Text.Contains("soon.version, tomorrow.version", StringComparison.Ordinal));
        Assert.Equal(2, again.Parts.Image.Topics.PartitionCount);
    }

    private static MetadataRecord Feature(string name, short level) => new(new FeatureLevelRecord { Name = name, FeatureLevel = level }, 0);
}
