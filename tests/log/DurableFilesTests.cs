using Compat.Log.Configuration;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;

namespace Compat.Log.Tests;

/// <summary>The files that a power loss must leave intact, because recovery trusts them.</summary>
public sealed class DurableFilesTests
{
    private const int PowerLosses = 20;

    private readonly SimulatedDisk _disk = new(TimeProvider.System);
    private readonly LogFixture _fixture;

    public DurableFilesTests()
    {
        _disk.CreateDirectory(LogFixture.Root);
        _disk.FlushVolume(LogFixture.Root);
        _fixture = new LogFixture(_disk, LogConfig.Default with { IndexIntervalBytes = 1 });
        _fixture.Append(Batches.FromProducer(9, 0, 0, transactional: true));
        _fixture.Append(Batches.Marker(commit: false, 9, 0), origin: AppendOrigin.Coordinator);
        Log.Roll();
    }

    private PartitionLog Log => _fixture.Log;

    [Fact]
    public void A_flush_covers_the_indexes_the_producers_and_the_topic_id()
    {
        Log.Flush();

        AssertDurable("0.log", "0.index", "0.timeindex", "0.txnindex", "2.snapshot", "partition.metadata");
    }

    [Fact]
    public void A_flush_after_a_deletion_covers_the_producers_of_the_deleted_records()
    {
        _fixture.AppendValues("a");
        Log.AdvanceHighWatermark(2);
        Log.DeleteRecordsBefore(2);

        Log.Flush();

        AssertDurable("2.snapshot");
    }

    [Fact]
    public void A_flush_covers_a_segment_that_was_created_again_after_a_truncation()
    {
        _fixture.AppendValues("old");
        Log.Flush();
        Log.TruncateTo(0);
        _fixture.AppendValues("a", "b");
        Log.Roll();
        _fixture.AppendValues("new");

        Log.Flush();

        AssertDurable("2.log");
    }

    [Fact]
    public void A_flush_covers_a_transaction_index_that_is_younger_than_the_first_flush_of_its_segment()
    {
        _fixture.Append(Batches.FromProducer(9, 0, 1, transactional: true));
        Log.Flush();
        _fixture.Append(Batches.Marker(commit: false, 9, 0), origin: AppendOrigin.Coordinator);

        Log.Flush();

        AssertDurable("2.txnindex");
    }

    [Fact]
    public void A_later_flush_covers_an_epoch_file_that_is_younger_than_the_first_flush()
    {
        // No epoch has records left, so this flush writes no epoch file.
        _fixture.AppendValues("deleted");
        Log.AdvanceHighWatermark(3);
        Log.DeleteRecordsBefore(3);
        Log.Flush();
        _fixture.AppendValues("kept");

        Log.Flush();
        _fixture.Time.Advance(TimeSpan.FromSeconds(1));
        _fixture.Flushes.RunAll();

        AssertDurable("leader-epoch-checkpoint");
    }

    [Fact]
    public void A_rebuilt_transaction_index_is_durable_and_reported()
    {
        Log.Close();
        _disk.DeleteFile(PathOf("0.txnindex"));
        _disk.FlushVolume(LogFixture.Root);

        _fixture.Restart();

        AssertDurable("0.txnindex");
        Assert.Contains("transaction", Assert.Single(_fixture.Logger.Lines), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_log_that_restarts_beyond_its_records_cannot_lose_its_next_offset(bool preallocates)
    {
        _fixture.Config = _fixture.Config with { Preallocate = preallocates, SegmentBytes = 1000 };

        _fixture.Restart(logStartOffset: 7);

        AssertDurable("7.log");
    }

    [Fact]
    public void A_flush_that_waited_behind_a_failed_one_acknowledges_nothing()
    {
        FaultyStorage storage = new(new MemoryStorage(TimeProvider.System));
        LogFixture fixture = new(storage, LogConfig.Default with { FlushMessages = 1 });
        fixture.AppendValues("a");
        var waiting = new Thread(fixture.Log.TryFlush);
        storage.Fault = (_, _) =>
        {
            storage.Heal();
            waiting.Start();
            Eventually.Holds(() => waiting.ThreadState.HasFlag(ThreadState.WaitSleepJoin));
            return new IOException("EIO");
        };

        Assert.Throws<IOException>(fixture.Log.Flush);

        Assert.True(waiting.Join(Eventually.Patience));
        Assert.Equal(0, fixture.Log.AcknowledgeableOffset);
        int errors = fixture.Logger.Lines.Count;
        fixture.Log.TryFlush();
        Assert.Equal(errors, fixture.Logger.Lines.Count);
    }

    private string PathOf(string ending) =>
        Path.Combine(_fixture.Directory, Assert.Single(_fixture.FileNames(), name => name.EndsWith(ending, StringComparison.Ordinal)));

    private void AssertDurable(params string[] endings)
    {
        for (int seed = 0; seed < PowerLosses; seed++)
        {
            SimulatedDisk left = _disk.AfterPowerLoss(new Random(seed));
            Assert.All(endings.Select(PathOf), path => Assert.Equal(_disk.ReadAllBytes(path), left.ReadAllBytes(path)));
        }
    }
}
