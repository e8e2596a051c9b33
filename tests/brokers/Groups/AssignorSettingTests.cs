using Compat.Brokers.Tests.Hosting;

namespace Compat.Brokers.Tests.Groups;

public class AssignorSettingTests
{
    [Fact]
    public async Task Built_in_assignors_may_be_named_by_their_class_in_Kafka()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(
            "group.consumer.assignors=org.apache.kafka.coordinator.group.assignor.RangeAssignor,uniform,org.apache.kafka.coordinator.group.assignor.UniformAssignor",
            "group.streams.assignors=org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor");
        Assert.Equal(["range", "uniform"], broker.Parts.Groups.Config.Consumer.Assignors);
    }
}
