using Testcontainers.Kafka;

namespace Compat.Images.Tests.Containers;

/// <summary>The Testcontainers modules for .NET and Node start the image.</summary>
[Trait("Needs", "Engine")]
public class TestcontainersTests
{
    [Theory]
    [InlineData(KafkaVendor.ApacheSoftwareFoundation, true)]
    [InlineData(KafkaVendor.Confluent, true)]
    [InlineData(KafkaVendor.Confluent, false)]
    public async Task The_Kafka_module_for_dotnet_starts_a_reachable_broker(KafkaVendor vendor, bool usesKRaft)
    {
        Engine.Require();
        using var limit = new CancellationTokenSource(Wait.Limit);
        KafkaBuilder builder = new KafkaBuilder(Engine.Image).WithVendor(vendor);
        await using KafkaContainer kafka = (usesKRaft ? builder.WithKRaft() : builder.WithZooKeeper()).Build();

        await kafka.StartAsync(limit.Token);

        await Engine.AssertRoundTripAsync(new Uri(kafka.GetBootstrapAddress()).Authority);
    }

    [Theory]
    [InlineData("kraft")]
    [InlineData("zookeeper")]
    [InlineData("redpanda")]
    public async Task A_module_for_Node_starts_a_reachable_broker(string scenario) =>
        await Engine.RunAsync("node", Path.Combine(Paths.Repository, "tests", "images", "node", "modules.mjs"), scenario);
}
