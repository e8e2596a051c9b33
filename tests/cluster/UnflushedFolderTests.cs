using Compat.Cluster.Tests.Brokers;
using Compat.Log;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using Microsoft.Extensions.Logging;

namespace Compat.Cluster.Tests;

/// <summary>The metadata has the creation or deletion of a topic, but a power cut has undone the change of its folder.</summary>
public sealed class UnflushedFolderTests
{
    private const string Topic = "orders";
    private const string Folder = "/data/orders-0";
    private const string Checkpoint = "/data/recovery-point-offset-checkpoint";

    [Fact]
    public async Task A_log_that_was_never_created_is_not_reported_as_lost()
    {
        await using InProcessBroker broker = await InProcessBroker.StartAsync([]);

        await CutPowerAtAsync(broker, StorageOperation.CreateDirectory, () => CreateAsync(broker));

        Assert.Equal(0, LogOf(broker).LogEndOffset);
        Assert.Empty(Alarms(broker));
    }

    [Fact]
    public async Task A_log_that_has_existed_is_reported_as_lost()
    {
        await using InProcessBroker broker = await InProcessBroker.StartAsync([]);
        await CreateAsync(broker);
        await Eventually.True(() => broker.Disk.ReadAllText(Checkpoint)?.Contains(Topic, StringComparison.Ordinal) == true);
        await broker.KillAsync();
        broker.Disk.DeleteDirectory(Folder);

        await broker.StartAsync();

        Assert.Contains("any records that it had are lost", Assert.Single(Alarms(broker)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_deleted_log_leaves_all_checkpoints_before_its_folder_goes()
    {
        const string HighWatermarks = "/data/replication-offset-checkpoint";
        await using InProcessBroker broker = await InProcessBroker.StartAsync([$"replica.high.watermark.checkpoint.interval.ms={int.MaxValue}"]);
        await CreateAsync(broker);
        LogOf(broker).TruncateFullyAndStartAt(1);
        broker.Broker.Parts.Logs.WriteHighWatermarks();

        // The power loss below would otherwise remove the unflushed entry by itself.
        broker.Disk.FlushVolume("/");
        Assert.Contains(Topic, broker.Disk.AfterPowerLoss(new Random(1)).ReadAllText(HighWatermarks), StringComparison.Ordinal);

        await broker.Broker.Parts.Controller.HandleAsync(new DeleteTopicsRequest { Topics = [new() { Name = Topic }] });

        // A start would otherwise report the missing log of a recreated topic as lost.
        await Eventually.True(() => broker.Disk.AfterPowerLoss(new Random(1)).ReadAllText(HighWatermarks)?.Contains(Topic, StringComparison.Ordinal) == false);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_start_deletes_the_log_of_a_deleted_topic_and_reports_no_loss(bool isCreatedAgain)
    {
        await using InProcessBroker broker = await InProcessBroker.StartAsync([]);
        await CreateAsync(broker);
        using var batch = new RecordBatchBuilder();
        batch.Append(0, null, "personal data"u8.ToArray());
        LogOf(broker).AppendAsLeader(batch.Build(), LogOf(broker).LatestEpoch);
        await broker.StopAsync();
        SimulatedDisk before = broker.Disk.AfterKill();
        await broker.StartAsync();
        await broker.Broker.Parts.Controller.HandleAsync(new DeleteTopicsRequest { Topics = [new() { Name = Topic }] });
        await (isCreatedAgain ? CreateAsync(broker) : Task.CompletedTask);
        await broker.KillAsync();
        CopyMetadata(broker.Disk, before);
        before.DeleteFile("/data/.kafka_cleanshutdown");
        await broker.StopAsync(before);

        await broker.StartAsync();

        Assert.Empty(Alarms(broker));
        await Eventually.True(() => !broker.Disk.List("/data").Any(entry => entry.Name.StartsWith("orders-0.", StringComparison.Ordinal)));
        Assert.Equal(isCreatedAgain, broker.Disk.DirectoryExists(Folder));
    }

    [Fact]
    public async Task Creating_and_deleting_many_partitions_takes_few_flushes()
    {
        const int Partitions = 400;

        // One flush covers the folders that were moved aside during this delay.
        await using InProcessBroker broker = await InProcessBroker.StartAsync(["log.segment.delete.delay.ms=1000"]);
        long before = broker.Storage.FullFlushes;

        await CreateAsync(broker, Partitions);
        await broker.Broker.Parts.Controller.HandleAsync(new DeleteTopicsRequest { Topics = [new() { Name = Topic }] });
        await Eventually.True(() => !broker.Disk.List("/data").Any(entry => entry.Name.StartsWith(Topic, StringComparison.Ordinal)));

        Assert.InRange(broker.Storage.FullFlushes - before, 1, Partitions / 2);
    }

    private static void CopyMetadata(SimulatedDisk from, SimulatedDisk to)
    {
        const string Metadata = "/data/__cluster_metadata-0";
        to.DeleteDirectory(Metadata);
        to.CreateDirectory(Metadata);
        foreach (string path in from.List(Metadata).Select(entry => $"{Metadata}/{entry.Name}"))
        {
            to.WriteAllBytes(path, from.ReadAllBytes(path), flush: false);
        }
    }

    private static async Task CutPowerAtAsync(InProcessBroker broker, StorageOperation trigger, Func<Task> change)
    {
        SimulatedDisk? left = null;
        broker.Storage.Before = (operation, path) => left ??= operation == trigger && path == Folder ? broker.Disk.AfterPowerLoss(new Random(1)) : null;
        await change();
        await broker.StopAsync(left!);
        await broker.StartAsync();
    }

    private static async Task CreateAsync(InProcessBroker broker, int partitions = 1)
    {
        var request = new CreateTopicsRequest { Topics = [new() { Name = Topic, NumPartitions = partitions, ReplicationFactor = 1 }] };
        Assert.Equal(ErrorCode.None, (await broker.Broker.Parts.Controller.HandleAsync(request)).Topics[0].ErrorCode);
        await Eventually.True(() => broker.Broker.Parts.Partitions.TryGet(Topic, partitions - 1, out var partition) && partition.IsLeader);
    }

    private static PartitionLog LogOf(InProcessBroker broker) => broker.Broker.Parts.Logs.Logs.Single(log => log.TopicPartition.Topic == Topic);

    private static IEnumerable<string> Alarms(InProcessBroker broker) => broker.Log.Messages
        .Where(line => line.Level >= LogLevel.Warning && line.Message.Contains(Topic, StringComparison.Ordinal))
        .Select(line => line.Message);
}
