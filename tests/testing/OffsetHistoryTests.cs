using Compat.Replication.Metadata;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Testing.Tests;

public sealed class OffsetHistoryTests
{
    private const int Commits = 110;

    // Each commit of this group takes 30 KB.
    private static readonly string Group = new('g', 30_000);

    [Fact]
    [Trait("Needs", "Time")]
    public async Task Old_commits_leave_the_memory_at_once_and_a_follower_that_missed_them_can_take_over()
    {
        var settings = new Dictionary<string, string> { ["log.cleaner.backoff.ms"] = "3600000" };
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Brokers = 3, Settings = settings, OnWarning = _ => { } });
        await kafka.CreateTopicAsync("orders", partitions: 2);
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = kafka.BootstrapServers }).Build();
        await Eventually.True(TryFirstCommitAsync);
        KafkaBroker leader = await kafka.FindCoordinatorAsync(Group);
        PartitionRegistration led = OffsetPartitions().Single(partition => partition.Leader == leader.Id);
        KafkaBroker successor = kafka.Broker(led.Replicas.First(id => id != leader.Id));
        await successor.StopAsync();

        await CommitAsync(partition: 1, offset: 2);
        for (int offset = 1; offset <= Commits; offset++)
        {
            await CommitAsync(partition: 0, offset);
        }

        // Each of the two replicas may keep its last closed segment.
        await kafka.WaitUntilAsync(() => kafka.StoredBytes < 4 << 20);
        await successor.StartAsync();
        await kafka.WaitUntilAsync(() => OffsetPartitions().All(partition => partition.Isr.Length == 3));
        await leader.StopAsync();

        Assert.Same(successor, await kafka.FindCoordinatorAsync(Group));
        Assert.Equal(Commits, await kafka.Group(Group).CommittedAsync("orders", 0));
        Assert.Equal(2, await kafka.Group(Group).CommittedAsync("orders", 1));

        IEnumerable<PartitionRegistration> OffsetPartitions() =>
            kafka.Client.Image.Topics.ById.Values.Single(topic => topic.Name == TopicName.ConsumerOffsets).Partitions;

        Task CommitAsync(int partition, long offset) => admin.AlterConsumerGroupOffsetsAsync([new(Group, [new("orders", partition, offset)])]);

        // The admin client does not repeat a commit that a new coordinator refuses for a moment.
        async Task<bool> TryFirstCommitAsync()
        {
            try
            {
                await CommitAsync(partition: 1, offset: 1);
                return true;
            }
            catch (AlterConsumerGroupOffsetsException)
            {
                return false;
            }
        }
    }
}
