using Compat.Log.Configuration;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

/// <summary>A log is deleted and created again in another log directory, and then the machine loses power.</summary>
public sealed class RecreatedLogTests
{
    private static readonly TopicPartition Partition = new("orders", 0);
    private static readonly Uuid TopicId = new(0, 7);

    private readonly FakeTimeProvider _time = new();
    private int _processes;

    [Fact]
    public void The_log_with_the_id_of_the_topic_wins_over_one_without_an_id()
    {
        var storage = new MemoryStorage(_time);
        storage.CreateDirectory("/a/__cluster_metadata-0");
        using (LogManager before = Open(storage))
        {
            before.LoadLogs(_ => LogConfig.Default);
            before.GetOrCreate(Partition, TopicId, LogConfig.Default, before.Directories[1].DirectoryId);
        }

        storage.CreateDirectory("/a/orders-0");
        using LogManager manager = Open(storage);

        manager.LoadLogs(_ => LogConfig.Default);

        Assert.Equal("/b", manager.DirectoryOf(Partition)?.Path);
        Assert.Single(storage.List("/a"), entry => entry.Name.EndsWith("-stray", StringComparison.Ordinal));
    }

    [Fact]
    public void The_deleted_log_does_not_come_back_beside_its_successor()
    {
        var disk = new SimulatedDisk(_time);
        disk.CreateDirectory("/a/__cluster_metadata-0");
        using LogManager manager = Open(disk);
        manager.LoadLogs(_ => LogConfig.Default);
        manager.GetOrCreate(Partition, TopicId, LogConfig.Default, manager.Directories[0].DirectoryId);
        disk.FlushVolume("/");

        manager.Delete(Partition);
        manager.GetOrCreate(Partition, TopicId, LogConfig.Default, manager.Directories[1].DirectoryId);

        Assert.All(Enumerable.Range(0, 20), seed => Assert.False(disk.AfterPowerLoss(new Random(seed)).DirectoryExists("/a/orders-0")));
    }

    [Fact]
    public void A_log_in_the_folder_that_a_deletion_has_left_inherits_no_start_offset()
    {
        var storage = new MemoryStorage(_time);
        storage.CreateDirectory("/a/__cluster_metadata-0");
        using (LogManager first = Open(storage))
        {
            first.LoadLogs(_ => LogConfig.Default);
            PartitionLog old = first.GetOrCreate(Partition, TopicId, LogConfig.Default, first.Directories[0].DirectoryId);
            old.AppendAsLeader(Batches.Of(0, "a", "b", "c"), 0);
            old.AdvanceHighWatermark(3);
            old.DeleteRecordsBefore(2);
        }

        using LogManager second = Open(storage);
        second.LoadLogs(_ => LogConfig.Default);
        second.Delete(Partition);
        storage.CreateDirectory("/a/orders-0");
        second.GetOrCreate(Partition, new Uuid(0, 8), LogConfig.Default, second.Directories[0].DirectoryId).AppendAsLeader(Batches.Of(0, "new"), 0);

        using LogManager afterKill = Open(storage.Copy());
        afterKill.LoadLogs(_ => LogConfig.Default);

        Assert.Equal([(0, "new")], Batches.Values(Assert.Single(afterKill.Logs).ReadBatches(0)));
    }

    private LogManager Open(IStorage storage) => LogManager.Open(
        new LogContext(storage, _time, new Random(++_processes), NullLogger.Instance),
        new LogManagerOptions { LogDirs = ["/a", "/b"], ClusterId = "cluster", NodeId = 1 });
}
