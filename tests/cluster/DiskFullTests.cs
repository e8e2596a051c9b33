using Compat.Cluster.Tests.Brokers;
using Compat.Cluster.Tests.Histories;
using Compat.Cluster.Tests.Workloads;
using Confluent.Kafka;

namespace Compat.Cluster.Tests;

/// <summary>A device without room, again and again: writes are refused, reads go on, and writing goes on with the room.</summary>
[Trait("Needs", "Time")]
public class DiskFullTests
{
    private static readonly TimeSpan WritableAgain = TimeSpan.FromSeconds(5);

    [Fact]
    public async Task Writing_goes_on_by_itself_within_seconds_of_room_and_nothing_is_lost()
    {
        (bool isWritable, IReadOnlyList<Anomaly> anomalies) = await RunAsync(Mutant.None, FaultScale.Rounds(atLeast: 3));

        Assert.True(isWritable, "no write within 5 s of room");
        Assert.Empty(anomalies);
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task The_check_finds_a_device_that_stays_full()
    {
        (bool isWritable, _) = await RunAsync(Mutant.NoRoomAgain, rounds: 1);

        Assert.False(isWritable);
    }

    /// <summary>What a group commits needs room like everything else, and its members must not lose their partitions over it.</summary>
    [Fact]
    public async Task A_group_reads_on_and_commits_again_within_seconds_of_room()
    {
        const string Topic = "grouped";
        const int Records = 20;

        // Zeros would have room for all commits.
        await using InProcessBroker broker = await InProcessBroker.StartAsync([], prepare: disk => disk.RewardsZeros = false);
        await ProduceAsync(broker, Topic, Records);
        using IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(new ConsumerConfig
        {
            BootstrapServers = broker.Bootstrap,
            GroupId = "group",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            AutoCommitIntervalMs = 50,

            // One record a fetch, and none in advance.
            QueuedMinMessages = 1,
            MaxPartitionFetchBytes = 1,
            FetchQueueBackoffMs = 10,
        }).SetLogHandler((_, _) => { }).SetErrorHandler((_, _) => { }).Build();
        consumer.Subscribe(Topic);
        Assert.Equal("0", consumer.Consume(Wait.Limit).Message.Value);

        // The first record may have been committed already; the second one cannot be.
        broker.Disk.CapacityBytes = broker.Disk.UsedBytes;
        Assert.Equal("1", consumer.Consume(Wait.Limit).Message.Value);
        await Wait.UntilAsync(() => broker.Log.Lines.Any(line => line.Contains("No room in log directory", StringComparison.Ordinal)), "a commit is refused");
        Assert.Equal(Enumerable.Range(2, Records - 2).Select(index => $"{index}"), Enumerable.Range(2, Records - 2).Select(_ => consumer.Consume(Wait.Limit).Message.Value));

        broker.Disk.CapacityBytes = long.MaxValue;
        Assert.True(await Wait.IsSoonAsync(() => CommittedOffset(consumer, Topic) == Records, WritableAgain), "nothing is committed within 5 s of room");
    }

    private static long? CommittedOffset(IConsumer<Ignore, string> consumer, string topic)
    {
        // Keeps the member in its group.
        consumer.Consume(TimeSpan.Zero);
        try
        {
            return consumer.Committed([new TopicPartition(topic, 0)], TimeSpan.FromSeconds(1)).Single().Offset.Value;
        }
        catch (KafkaException)
        {
            return null;
        }
    }

    private static async Task ProduceAsync(InProcessBroker broker, string topic, int records)
    {
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = broker.Bootstrap, LingerMs = 0 }).Build();
        for (int index = 0; index < records; index++)
        {
            await producer.ProduceAsync(topic, new Message<Null, string> { Value = $"{index}" });
        }
    }

    private static async Task<(bool IsWritable, IReadOnlyList<Anomaly> Anomalies)> RunAsync(Mutant mutant, int rounds)
    {
        await using InProcessBroker broker = await InProcessBroker.StartAsync([]);
        await using Workload workload = new(() => broker.Bootstrap, "full")
        {
            Configure = config => config.MessageTimeoutMs = mutant == Mutant.None ? config.MessageTimeoutMs : 2000,
        };
        await workload.CreateTopicAsync();
        workload.Start();
        bool isWritable = true;
        for (int round = 0; round < rounds; round++)
        {
            await workload.ProgressAsync();
            broker.Disk.CapacityBytes = broker.Disk.UsedBytes;
            await Wait.UntilAsync(() => broker.Log.Lines.Any(line => line.Contains("No room in log directory", StringComparison.Ordinal)), "a write is refused");
            int refusedAt = workload.Acknowledged;
            int read = workload.Read;
            await Wait.UntilAsync(() => workload.Read >= Math.Min(read + 1, refusedAt), "reads go on");
            broker.Disk.CapacityBytes = mutant == Mutant.NoRoomAgain ? broker.Disk.UsedBytes : long.MaxValue;
            isWritable &= await Wait.IsSoonAsync(() => workload.Acknowledged > refusedAt + 5, WritableAgain);
        }

        // A broker cannot close its logs without room either.
        broker.Disk.CapacityBytes = long.MaxValue;
        return (isWritable, await workload.FinishAsync());
    }
}
