using Compat.Brokers.Cluster;
using Compat.Brokers.Handlers;
using Compat.Brokers.Tests.Replicas;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Handlers;

public sealed class ControllerDescriptionTests
{
    [Fact]
    public async Task Controllers_cannot_be_described_before_the_metadata_version_registers_them()
    {
        MetadataImage image = ReplicaCluster.Apply(MetadataImage.Empty, [new FeatureLevelRecord { Name = "metadata.version", FeatureLevel = 14 }], out _);
        var handler = new ControllerDescribeClusterHandler(new ClusterView("cluster", () => image, (_, _) => null), null!);

        DescribeClusterResponse? response = await handler.HandleAsync(new DescribeClusterRequest { EndpointType = 2 }, null!);

        Assert.Equal(ErrorCode.UnsupportedVersion, response!.ErrorCode);
        Assert.Contains("metadata.version=15", response.ErrorMessage, StringComparison.Ordinal);
    }
}
