using Compat.Cluster.Tests.Brokers;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Cluster.Tests;

/// <summary>
/// A device without room under the metadata log: a change is refused or made whole, the broker lives and is read from, and whatever
/// was wanted is there within seconds of room.
/// </summary>
[Trait("Needs", "Time")]
public class MetadataOnFullDiskTests
{
    private const string Kept = "kept";

    private static readonly TimeSpan MadeAgain = TimeSpan.FromSeconds(5);

    // From none at all, over room for the record alone, to room for the record and the log of its partition.
    private static readonly long[] Rooms = [0, 40, 120, 160, 200, 240, 280, 1000];

    [Fact]
    public async Task A_topic_is_refused_or_made_whole_and_the_broker_lives()
    {
        (int refused, int missing) = await RunAsync(Mutant.None, Rooms);

        Assert.InRange(refused, 1, Rooms.Length - 1);
        Assert.Equal(0, missing);
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task The_check_finds_a_device_that_stays_full()
    {
        (_, int missing) = await RunAsync(Mutant.NoRoomAgain, [0]);

        Assert.Equal(1, missing);
    }

    private static async Task<(int Refused, int Missing)> RunAsync(Mutant mutant, long[] rooms)
    {
        await using InProcessBroker broker = await InProcessBroker.StartAsync([]);
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = broker.Bootstrap }).Build();
        Assert.Equal(ErrorCode.NoError, await CreateAsync(admin, Kept));
        Assert.True(await IsWrittenAsync(broker, Kept));
        int refused = 0;
        int missing = 0;
        foreach (long room in rooms)
        {
            broker.Disk.CapacityBytes = broker.Disk.UsedBytes + room;
            ErrorCode answer = await CreateAsync(admin, TopicOf(room));
            Assert.Contains(answer, (ErrorCode[])[ErrorCode.NoError, ErrorCode.KafkaStorageError]);
            refused += answer == ErrorCode.KafkaStorageError ? 1 : 0;
            Assert.Equal(Kept, Read(broker, Kept));

            broker.Disk.CapacityBytes = mutant == Mutant.NoRoomAgain ? broker.Disk.UsedBytes : long.MaxValue;
            bool isMade = await CreateAsync(admin, TopicOf(room)) is ErrorCode.NoError or ErrorCode.TopicAlreadyExists;
            missing += isMade && await IsWrittenAsync(broker, TopicOf(room)) ? 0 : 1;
        }

        Assert.False(broker.Broker.Fatal.IsCompleted);
        if (mutant == Mutant.None)
        {
            await broker.KillAsync();
            await broker.StartAsync();
            Assert.All(rooms, room => Assert.Equal(TopicOf(room), Read(broker, TopicOf(room))));
        }

        return (refused, missing);
    }

    private static string TopicOf(long room) => $"room-{room}";

    private static async Task<ErrorCode> CreateAsync(IAdminClient admin, string topic)
    {
        try
        {
            await admin.CreateTopicsAsync([new TopicSpecification { Name = topic, NumPartitions = 1, ReplicationFactor = 1 }]);
            return ErrorCode.NoError;
        }
        catch (CreateTopicsException e)
        {
            return e.Results.Single().Error.Code;
        }
    }

    private static async Task<bool> IsWrittenAsync(InProcessBroker broker, string topic)
    {
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig
        {
            BootstrapServers = broker.Bootstrap,
            LingerMs = 0,
            MessageTimeoutMs = (int)Wait.Limit.TotalMilliseconds,
        }).SetLogHandler((_, _) => { }).SetErrorHandler((_, _) => { }).Build();
        Task<DeliveryResult<Null, string>> sending = producer.ProduceAsync(topic, new Message<Null, string> { Value = topic });
        return await Wait.IsSoonAsync(() => sending.IsCompletedSuccessfully, MadeAgain);
    }

    private static string? Read(InProcessBroker broker, string topic)
    {
        using IConsumer<Null, string> consumer = new ConsumerBuilder<Null, string>(
            new ConsumerConfig { BootstrapServers = broker.Bootstrap, GroupId = "reader", EnableAutoCommit = false }).SetLogHandler((_, _) => { }).SetErrorHandler((_, _) => { }).Build();
        consumer.Assign(new TopicPartitionOffset(topic, 0, Offset.Beginning));
        return consumer.Consume(Wait.Limit)?.Message.Value;
    }
}
