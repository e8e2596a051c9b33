using Compat.Testing.Tests.Clients;

namespace Compat.Testing.Tests;

[Trait("Needs", "Time")]
public class ClusterRestartTests
{
    [Fact]
    public async Task A_partition_has_its_leader_when_all_killed_brokers_have_started()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Brokers = 3 });
        await kafka.CreateTopicAsync("orders");
        await kafka.ProduceAsync("orders", "1", "before");

        await Task.WhenAll(kafka.Brokers.Select(broker => broker.KillAsync()));
        await Task.WhenAll(kafka.Brokers.Select(broker => broker.StartAsync(TestContext.Current.CancellationToken)));

        Assert.True(kafka.LeaderOf("orders").IsRunning);
    }

    [Fact]
    public async Task The_last_of_three_replicas_accepts_writes_as_in_Kafka()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Brokers = 3 });
        await kafka.CreateTopicAsync("orders");
        KafkaBroker controller = kafka.Controller;
        foreach (KafkaBroker other in kafka.Brokers.Where(broker => broker != controller))
        {
            await other.StopAsync();
        }

        await kafka.ProduceAsync("orders", "1", "alone");

        Assert.Equal(1, kafka.EndOf("orders"));
    }
}
