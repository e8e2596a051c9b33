// Tests as a user of 0.4.0 wrote them. Do not adapt them to a later release.
using System.Diagnostics;
using Compat.Testing;

// Unlike await, this reports every failure.
Task.WaitAll(StoredKeyKeepsItsPartitionAsync(), AbsenceBeforeARetryAsync(), LargeCountOutlivesARestoreAndItsClusterAsync());

static async Task StoredKeyKeepsItsPartitionAsync()
{
    const int LibrdkafkaPartition = 3;
    await using TestKafka kafka = await TestKafka.StartAsync();
    await kafka.CreateTopicAsync("prices", partitions: 6);
    await kafka.Topic("prices").ProduceAsync("a", "old", LibrdkafkaPartition);
    await RunApplicationAsync(kafka, "keys -X partitioner=murmur2_random");
    await kafka.Topic("prices").ProduceAsync("a", "new");
    await kafka.Topic("prices").ShouldReceiveAsync("a", "new", record => record.Partition == LibrdkafkaPartition, TimeSpan.Zero);
}

static async Task AbsenceBeforeARetryAsync()
{
    await using TestKafka kafka = await TestKafka.StartAsync();
    await kafka.CreateTopicAsync("orders");
    KafkaFault fault = kafka.Faults.On(Api.Produce).Once().Answer(Compat.Wire.ErrorCode.NotEnoughReplicas);
    Task sending = RunApplicationAsync(kafka, "retry");
    await fault.HitAsync();
    await kafka.Topic("orders").ShouldHaveAsync(0);
    await kafka.Topic("orders").ShouldNotReceiveAsync(TimeSpan.FromMilliseconds(200));
    await kafka.Topic("orders").ShouldReceiveAsync(value: "lamp");
    await sending;
}

static async Task LargeCountOutlivesARestoreAndItsClusterAsync()
{
    TestKafka kafka = await TestKafka.StartAsync();
    KafkaMoment empty = await kafka.SnapshotAsync();
    IReadOnlyList<KafkaRecord> first = await FillAsync(kafka.Topic("scans"));
    await kafka.RestoreAsync(empty);
    IReadOnlyList<KafkaRecord> second = await FillAsync(kafka.Topic("scans"));
    await kafka.DisposeAsync();
    ArgumentOutOfRangeException.ThrowIfNotEqual(first[33].Offset, 33);
    ArgumentOutOfRangeException.ThrowIfNotEqual(second[33].Offset, 33);
}

static async Task<IReadOnlyList<KafkaRecord>> FillAsync(KafkaTopic topic)
{
    for (int i = 0; i < 34; i++)
    {
        await topic.ProduceAsync(null, new string('x', 1_000_000));
    }

    return await topic.ShouldHaveAsync(34);
}

static async Task RunApplicationAsync(TestKafka kafka, string action)
{
    using var application = Process.Start("sh", $"application.sh {kafka.BootstrapServers} {action}");
    await application.WaitForExitAsync();
    ArgumentOutOfRangeException.ThrowIfNotEqual(application.ExitCode, 0);
}
