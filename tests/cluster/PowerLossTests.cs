using System.Buffers.Binary;
using Compat.Cluster.Tests.Brokers;
using Compat.Cluster.Tests.Histories;
using Compat.Cluster.Tests.Workloads;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Confluent.Kafka;

namespace Compat.Cluster.Tests;

/// <summary>The power goes: with flush.messages=1 nothing acknowledged is lost, without it at most the end of each partition.</summary>
[Trait("Needs", "Time")]
public class PowerLossTests
{
    private const string FlushEachRecord = "log.flush.interval.messages=1";
    private const string FlushNever = "log.flush.interval.messages=9223372036854775807";

    [Fact]
    public async Task With_a_flush_before_each_answer_nothing_acknowledged_is_lost()
    {
        IReadOnlyList<Anomaly> anomalies = await RunAsync(Mutant.None, FlushEachRecord);

        Assert.Empty(anomalies);
    }

    [Fact]
    public async Task The_check_finds_a_flush_that_lies()
    {
        IReadOnlyList<Anomaly> anomalies = await RunAsync(Mutant.LyingFlush, FlushEachRecord);

        Assert.NotEmpty(anomalies);
    }

    [Fact]
    public async Task Without_a_flush_only_the_end_of_a_partition_may_be_lost()
    {
        foreach (int seed in FaultScale.Seeds(atLeast: 3))
        {
            Assert.Empty(await HolesAsync(seed, isBatchTakenOut: false));
        }
    }

    [Fact]
    public async Task The_check_finds_a_hole() => Assert.NotEmpty(await HolesAsync(seed: 1, isBatchTakenOut: true));

    /// <summary>The values that a loss of power has taken out of the middle, of a partition of which the first half was flushed.</summary>
    private static async Task<string[]> HolesAsync(int seed, bool isBatchTakenOut)
    {
        const int Records = 60;
        await using InProcessBroker broker = await InProcessBroker.StartAsync([FlushNever]);
        using (IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = broker.Bootstrap, LingerMs = 0 })
            .SetLogHandler((_, _) => { }).SetErrorHandler((_, _) => { }).Build())
        {
            for (int index = 0; index < Records; index++)
            {
                await producer.ProduceAsync("holes", new Message<Null, string> { Value = $"{index}" });
                if (index == Records / 2)
                {
                    broker.Disk.FlushVolume("/");
                }
            }
        }

        await broker.LosePowerAsync(seed);
        if (isBatchTakenOut)
        {
            TakeOutSecondBatch(broker.Disk, "/data/holes-0/00000000000000000000.log");
        }

        await broker.StartAsync();
        string[] left = await Task.Run(() => ReadAll(broker, "holes"));
        Assert.InRange(left.Length, Records / 2, Records);
        return [.. Enumerable.Range(0, left.Length).Select(index => $"{index}").Except(left)];
    }

    private static void TakeOutSecondBatch(SimulatedDisk disk, string path)
    {
        byte[] bytes = disk.ReadAllBytes(path)!;
        int second = SizeOfBatchAt(bytes, 0);
        int third = second + SizeOfBatchAt(bytes, second);
        disk.WriteAllBytes(path, [.. bytes[..second], .. bytes[third..]], flush: true);
    }

    private static int SizeOfBatchAt(byte[] bytes, int position) => 12 + BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(position + 8));

    private static string[] ReadAll(InProcessBroker broker, string topic)
    {
        using IConsumer<Null, string> consumer = new ConsumerBuilder<Null, string>(
            new ConsumerConfig { BootstrapServers = broker.Bootstrap, GroupId = "reader", EnableAutoCommit = false, EnablePartitionEof = true }).SetLogHandler((_, _) => { }).Build();
        consumer.Assign(new TopicPartitionOffset(topic, 0, Offset.Beginning));
        List<string> values = [];
        while (consumer.Consume(Wait.Limit) is { IsPartitionEOF: false } record)
        {
            values.Add(record.Message.Value);
        }

        return [.. values];
    }

    private static async Task<IReadOnlyList<Anomaly>> RunAsync(Mutant mutant, params string[] settings)
    {
        await using InProcessBroker broker = await InProcessBroker.StartAsync(settings);
        await using Workload workload = new(() => broker.Bootstrap, "powerless") { Configure = config => config.EnableIdempotence = mutant == Mutant.None };
        await workload.CreateTopicAsync();
        broker.Disk.FlushVolume("/");
        broker.Storage.LiesAbout = LiesAbout(mutant);
        workload.Start();
        foreach (int seed in FaultScale.Seeds(atLeast: 3))
        {
            await workload.ProgressAsync();
            await broker.LosePowerAsync(seed);
            if (mutant == Mutant.LyingFlush)
            {
                // Recovery keeps a torn batch below the recovery point, and the workload's consumer could not read past it.
                broker.Disk.DeleteFile("/data/recovery-point-offset-checkpoint");
            }

            broker.Storage.LiesAbout = LiesAbout(mutant);
            await broker.StartAsync();
        }

        await workload.ProgressAsync(writes: 1);
        return await workload.FinishAsync();
    }

    // Of the records alone, so that the broker still knows its topics.
    private static Func<string, bool> LiesAbout(Mutant mutant) =>
        path => mutant == Mutant.LyingFlush && path.Contains("powerless-", StringComparison.Ordinal);
}
