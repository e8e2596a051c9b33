using Compat.Log.Configuration;
using Compat.Log.Files;
using Compat.Log.Loading;
using Compat.Log.Tests.Faults;
using Compat.Wire;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

/// <summary>What the first acknowledgement of a log waits for.</summary>
public sealed class FirstFlushTests
{
    private const int Logs = 10;

    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private readonly ListLogger _logger = new(LogLevel.Warning);
    private readonly SimulatedDisk _disk;

    public FirstFlushTests()
    {
        _disk = new SimulatedDisk(_time);
        _disk.CreateDirectory("/data");
        _disk.FlushVolume("/");
    }

    [Fact]
    public void New_logs_flush_their_records_their_id_and_their_folder_and_share_the_rest()
    {
        var storage = new FaultyStorage(_disk);
        List<PartitionLog> logs = OpenAll(storage);

        logs.ForEach(log => Commit(log, epoch: 0));

        Assert.Equal((3 * Logs) + 1, storage.FullFlushes);
        Assert.All(OpenAll(new FaultyStorage(_disk.AfterPowerLoss(new Random(1)))), log => Assert.Equal((1, 0), (log.LogEndOffset, log.LatestEpoch)));
    }

    [Fact]
    public void After_a_kill_only_the_records_are_flushed()
    {
        OpenAll(new FaultyStorage(_disk)).ForEach(log => Commit(log, epoch: 0));
        var storage = new FaultyStorage(_disk.AfterKill());
        List<PartitionLog> logs = OpenAll(storage, recoveryPoint: 1);
        long before = storage.FullFlushes;

        logs.ForEach(log => Commit(log, epoch: 1));

        Assert.Equal(Logs, storage.FullFlushes - before);
    }

    [Fact]
    public void A_crash_directly_after_a_roll_finds_the_epochs_of_the_closed_segment()
    {
        foreach (PartitionLog log in OpenAll(new FaultyStorage(_disk)))
        {
            Commit(log, epoch: 0);
            Commit(log, epoch: 3);
            log.Roll();
            Assert.False(_disk.FileExists(Path.Combine(log.DirectoryPath, LogFiles.Epochs.Name)));
        }

        List<PartitionLog> logs = OpenAll(new FaultyStorage(_disk.AfterKill()), recoveryPoint: 2);

        Assert.All(logs, log => Assert.Equal((0, 3), (log.EpochForOffset(0), log.EpochForOffset(1))));
        Assert.Empty(_logger.Lines);
    }

    private static void Commit(PartitionLog log, int epoch)
    {
        Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.Of(1_700_000_000_000, "v"), epoch).ErrorCode);
        log.Flush();
    }

    private List<PartitionLog> OpenAll(FaultyStorage storage, long recoveryPoint = 0)
    {
        var context = new LogContext(storage, _time, new Random(1), _logger) { Flushes = new QueuedFlushes() };
        return
        [
            .. Enumerable.Range(0, Logs).Select(index => PartitionLog.Open(context, $"/data/t-{index}", new LogLoadOptions
            {
                TopicPartition = new TopicPartition("t", index),
                TopicId = LogFixture.TopicId,
                Config = LogConfig.Default with { FlushMessages = 1 },
                RecoveryPoint = recoveryPoint,
            })),
        ];
    }
}
