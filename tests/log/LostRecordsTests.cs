using Compat.Log.Damage;
using Compat.Log.Segments;
using Compat.Log.Tests.Cleaning;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Tests;

/// <summary>A log with three segments of ten records loses some of them.</summary>
public sealed class LostRecordsTests
{
    private const int PerSegment = 10;
    private const int End = 3 * PerSegment;

    private readonly LogFixture _fixture = new();
    private readonly int _batchBytes;

    public LostRecordsTests()
    {
        Fill(_fixture);
        _batchBytes = (int)Log.Size / End;
    }

    private PartitionLog Log => _fixture.Log;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_whole_log_reports_no_loss(bool isClean)
    {
        Log.DeleteRecordsBefore(PerSegment);
        Log.DeleteOldSegments();

        Reopen(isClean, () => { });

        Assert.Equal(LogLoss.None, Log.LoadReport.Loss);
        Assert.Empty(_fixture.Logger.Lines);
    }

    [Theory]
    [InlineData(0, true, false, "offsets 0 to 9", true)]
    [InlineData(0, true, true, "offsets 0 to 9", true)]
    [InlineData(0, false, false, "offsets 0 to 9", true)]
    [InlineData(10, true, false, "offsets 10 to 19", true)]
    [InlineData(10, true, true, "offsets 10 to 19", true)]
    [InlineData(10, false, true, "offsets 10 to 19", true)]
    [InlineData(20, true, true, "offsets 20 to 29", false)]
    [InlineData(20, false, false, "offsets 20 to 29", false)]
    public void A_missing_segment_is_named_with_its_offsets_and_the_rest_stays(long segment, bool isClean, bool withIndexes, string offsets, bool isHole)
    {
        Reopen(isClean, () => Delete(segment, withIndexes));

        Assert.Equal(isHole ? LogLoss.Middle : LogLoss.End, Log.LoadReport.Loss);
        Assert.Contains(_fixture.Logger.Lines, line => line.Contains("topic-0", StringComparison.Ordinal) && line.Contains(offsets, StringComparison.Ordinal));
        Assert.Equal(End - PerSegment, _fixture.ReadAll(Log.LogStartOffset).Count);
    }

    [Theory]
    [InlineData(0, ErrorCode.OffsetOutOfRange)]
    [InlineData(PerSegment, ErrorCode.None)]
    public void A_consumer_passes_a_missing_segment_only_if_no_replica_can_have_it(long segment, ErrorCode whenFinal)
    {
        Reopen(isClean: true, () => Delete(segment, withIndexes: true));
        Log.HasOtherReplicas = true;

        Assert.Equal(ErrorCode.NotLeaderOrFollower, ErrorAt(segment));
        Assert.Equal(ErrorCode.None, ErrorAt(2 * PerSegment));
        Assert.Throws<LogDamagedException>(() => Log.OffsetForTimestamp(0));
        Assert.Equal(segment == 0, Xunit.Record.Exception(() => Log.EarliestOffset()) is LogDamagedException);
        Log.Damage.IsTolerated = true;
        Assert.Equal(whenFinal, ErrorAt(segment));

        ErrorCode ErrorAt(long offset)
        {
            using LogReadResult read = Log.Read(offset, int.MaxValue, FetchIsolation.HighWatermark, minOneBatch: true);
            return read.ErrorCode;
        }
    }

    [Theory]
    [InlineData(".log")]
    [InlineData(".log", "leader-epoch-checkpoint")]
    public void A_folder_that_was_emptied_during_a_roll_is_no_whole_log(params string[] keptEndings)
    {
        Log.Flush();
        Delete(0, withIndexes: true);
        Delete(PerSegment, withIndexes: true);
        foreach (string name in _fixture.FileNames().Where(name => !keptEndings.Any(ending => name.EndsWith(ending, StringComparison.Ordinal))))
        {
            _fixture.Storage.DeleteFile(Path.Combine(_fixture.Directory, name));
        }

        _fixture.Crash();

        Assert.Equal(LogLoss.Middle, Log.LoadReport.Loss);
        Assert.Contains(_fixture.Logger.Lines, line => line.Contains("offsets 0 to 19", StringComparison.Ordinal));
    }

    [Fact]
    public void A_missing_last_segment_is_noticed_without_a_checkpoint()
    {
        _fixture.Crash(damage: storage => storage.DeleteFile(PathOf(20)));

        Assert.Equal(LogLoss.End, Log.LoadReport.Loss);
        Assert.Contains("from 20 on", Assert.Single(_fixture.Logger.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void An_interrupted_roll_is_no_loss()
    {
        FaultyStorage storage;
        int change = 0;
        do
        {
            SimulatedDisk disk = new(_fixture.Time);
            storage = new FaultyStorage(disk);
            var fixture = new LogFixture(storage);
            Fill(fixture);
            storage.KilledAtChange = storage.Changes + ++change;

            Exception? failure = Xunit.Record.Exception(fixture.Log.Roll);

            Assert.True(failure is null || storage.IsKilled, $"{failure}");
            Assert.Equal(LogLoss.None, new LogFixture(disk.AfterKill(), isClean: false).Log.LoadReport.Loss);
        }
        while (storage.IsKilled);

        Assert.InRange(change, 4, 100);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(PerSegment)]
    public void A_segment_that_is_gone_with_its_indexes_is_not_taken_for_retention_or_compaction(int baseOffset)
    {
        _fixture.Config = _fixture.Config with { CleanupCompact = true };
        _fixture.Flushes.RunAll();

        Reopen(isClean: false, () => _fixture.FileNames().FindAll(name => name.StartsWith(LogFileNames.Prefix(baseOffset), StringComparison.Ordinal))
            .ForEach(name => _fixture.Storage.DeleteFile(Path.Combine(_fixture.Directory, name))));

        Assert.Equal(new LostOffsets(baseOffset, baseOffset + PerSegment), Assert.Single(Log.Damage.FindKnownLosses(0)));
    }

    [Fact]
    public void An_interrupted_deletion_is_no_loss()
    {
        Log.Flush();
        _fixture.Crash(End, damage: storage => storage.Rename(PathOf(0), PathOf(0) + LogFileNames.DeletedSuffix));

        Assert.Equal((LogLoss.None, 10), (Log.LoadReport.Loss, Log.LogStartOffset));
        Assert.Empty(_fixture.Logger.Lines);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_files_that_a_compaction_has_replaced_do_not_hide_a_missing_segment(bool isClean)
    {
        CleaningFixture cleaning = new();
        cleaning.Log.Config = cleaning.Log.Config with { SegmentBytes = 100 };
        foreach (string key in (string[])["a", "b", "c"])
        {
            cleaning.Append((key, "value"));
            cleaning.Roll();
        }

        cleaning.Clean();
        cleaning.Log.Close();
        string path = Path.Combine(cleaning.Fixture.Directory, LogFileNames.Name(1, LogFileNames.LogSuffix));
        Assert.True(cleaning.Fixture.Storage.FileExists(path) && cleaning.Fixture.Storage.FileExists(path + LogFileNames.DeletedSuffix));
        cleaning.Fixture.Storage.DeleteFile(path);

        cleaning.Fixture.Reopen(isClean, recoveryPoint: 3, logStartOffset: 0);

        Assert.Equal(LogLoss.Middle, cleaning.Log.LoadReport.Loss);
    }

    [Fact]
    public void An_interrupted_deletion_is_no_loss_beside_the_files_of_an_earlier_compaction()
    {
        _fixture.Crash(End, damage: storage =>
        {
            storage.WriteAllBytes(PathOf(0) + LogFileNames.DeletedSuffix, [], flush: false);
            storage.WriteAllBytes(Path.ChangeExtension(PathOf(0), LogFileNames.OffsetIndexSuffix) + LogFileNames.DeletedSuffix, [], flush: false);
            storage.Rename(PathOf(0), $"{PathOf(0)}.1{LogFileNames.DeletedSuffix}");
        });

        Assert.Equal((LogLoss.None, 10), (Log.LoadReport.Loss, Log.LogStartOffset));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    public void A_closed_segment_that_was_cut_is_a_hole(int bytesIntoBatch)
    {
        Reopen(isClean: true, () =>
        {
            using IStorageFile file = _fixture.Storage.Open(PathOf(10), StorageOpenMode.Existing);
            file.Truncate((4 * _batchBytes) + bytesIntoBatch);
        });

        Assert.Equal((LogLoss.Middle, End), (Log.LoadReport.Loss, Log.LogEndOffset));
        Assert.Contains(_fixture.Logger.Lines, line => line.Contains("offsets 14 to 19", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(End, End, true)]
    [InlineData(22, 22, false)]
    public void After_a_kill_only_damage_above_the_recovery_point_ends_the_log(long recoveryPoint, long expectedEnd, bool isHole)
    {
        Corrupt(20, batch: 2);

        _fixture.Crash(recoveryPoint);

        Assert.Equal((expectedEnd, isHole ? LogLoss.Middle : LogLoss.End), (Log.LogEndOffset, Log.LoadReport.Loss));
        Assert.Equal(isHole ? 5 : 0, _fixture.ReadAll(Math.Min(25, Log.LogEndOffset)).Count);
    }

    [Fact]
    public void A_wrong_checksum_is_suspected_by_a_replay_and_confirmed_only_in_its_segment()
    {
        List<long?> suspected = [];
        _fixture.Context.OnDamageSuspected = (_, offset) => suspected.Add(offset);
        Assert.False(Log.Damage.Check(offset: null));
        Corrupt(10, batch: 3);

        Assert.Equal(End - 1, Log.ReplayBatches(0).Count());

        Assert.Equal([13], suspected);
        Assert.Equal([false, true, true], ((long?[])[3, 13, null]).Select(offset => Log.Damage.Check(offset)));
    }

    [Theory]
    [InlineData(5, true)]
    [InlineData(11, true)]
    [InlineData(16, true)]
    [InlineData(24, true)]
    [InlineData(5, false)]
    [InlineData(24, false)]
    public void A_changed_header_of_the_last_batch_does_not_set_the_end_of_a_replica(int position, bool isClean)
    {
        _fixture.HasOtherReplicas = true;
        Reopen(isClean, () => Flip(20, batch: 9, position));

        Assert.Equal((End - 1, LogLoss.End), (Log.LogEndOffset, Log.LoadReport.Loss));
    }

    [Theory]
    [InlineData(5, true)]
    [InlineData(11, true)]
    [InlineData(16, true)]
    [InlineData(24, true)]
    [InlineData(5, false)]
    [InlineData(65, false)]
    public void The_only_replica_keeps_the_offsets_of_a_damaged_last_batch(int position, bool isClean)
    {
        Reopen(isClean, () => Flip(20, batch: 9, position));
        _fixture.AppendValues("30");
        _fixture.Restart(End + 1);

        using LogReadResult damaged = Log.Read(End - 1, _batchBytes, FetchIsolation.LogEnd, minOneBatch: true);
        Assert.Equal((ErrorCode.CorruptMessage, (End - 1L, (long)End)), (damaged.ErrorCode, damaged.DamagedOffsets));
        Assert.Equal([.. Enumerable.Range(0, End - 1), End], Batches.Values(Log.ReplayBatches(0)).Select(record => (int)record.Offset));
    }

    [Theory]
    [InlineData(0, false, true)]
    [InlineData(1, false, true)]
    [InlineData(2, false, false)]
    [InlineData(1, true, false)]
    public void The_time_index_reveals_a_replica_whose_compacted_segment_is_cut_between_batches(int batches, bool isOnlyReplica, bool isLost)
    {
        var fixture = new LogFixture(config: _fixture.Config with { KeepsAllRecords = true }) { HasOtherReplicas = !isOnlyReplica };
        for (int batch = 0; batch < 2; batch++)
        {
            fixture.Time.Advance(TimeSpan.FromSeconds(1));
            fixture.AppendValues($"{batch:00}");
        }

        fixture.Log.Roll();
        fixture.Log.Close();
        using (IStorageFile file = fixture.Storage.Open(PathOf(0), StorageOpenMode.Existing))
        {
            file.Truncate(batches * _batchBytes);
        }

        fixture.Reopen(isClean: true, recoveryPoint: 2, logStartOffset: 0);

        Assert.Equal(isLost ? LogLoss.Middle : LogLoss.None, fixture.Log.LoadReport.Loss);
    }

    [Theory]
    [InlineData(7)]
    [InlineData(24)]
    public void Only_a_follower_before_a_changed_header_would_meet_it(int position)
    {
        Flip(10, batch: 3, position);

        Assert.Equal([13, 13, null], ((long[])[0, 13, 14]).Select(offset => Log.Damage.FindFrom(offset, CancellationToken.None)));
    }

    [Theory]
    [InlineData(15, 0)]
    [InlineData(25, 2)]
    public void A_truncation_keeps_and_names_only_committed_records(long highWatermark, int files)
    {
        Log.AdvanceHighWatermark(highWatermark);

        Log.Keeper.TruncateAndKeepCommitted(15);

        List<StorageEntry> kept = [.. _fixture.Storage.List(_fixture.Directory).Where(entry => entry.Name.EndsWith(LogFileNames.DamagedSuffix, StringComparison.Ordinal))];
        Assert.Equal((15, files), (Log.LogEndOffset, kept.Count));
        Assert.Equal(files == 0 ? 0 : 15 * _batchBytes, kept.Sum(entry => entry.Length));
        Assert.Equal(files > 0, _fixture.Logger.Lines.Any(line => line.Contains("offsets 15 to 24 of topic-0", StringComparison.Ordinal)));
    }

    [Fact]
    public void No_crash_moves_the_end_back_while_a_log_restarts_there()
    {
        FaultyStorage storage;
        int change = 0;
        do
        {
            SimulatedDisk disk = new(_fixture.Time);
            storage = new FaultyStorage(disk);
            var fixture = new LogFixture(storage);
            Fill(fixture);
            storage.KilledAtChange = storage.Changes + ++change;

            Exception? failure = Xunit.Record.Exception(() => fixture.Log.TruncateFullyAndStartAt(End));

            Assert.True(failure is null || storage.IsKilled, $"{failure}");
            Assert.Equal(End, new LogFixture(disk.AfterKill(), isClean: false).Log.LogEndOffset);
        }
        while (storage.IsKilled);

        Assert.InRange(change, 10, 100);
    }

    [Fact]
    public void A_read_while_a_log_is_emptied_reports_no_damage()
    {
        var storage = new FaultyStorage(new SimulatedDisk(_fixture.Time));
        var fixture = new LogFixture(storage);
        Fill(fixture);
        ErrorCode? error = null;
        var reader = new Thread(() => error = fixture.Log.Read(End - 1, _batchBytes, FetchIsolation.LogEnd, minOneBatch: true).ErrorCode);

        // The last segment is deleted first, so it is gone by the time of the first one.
        storage.Before = (_, path) =>
        {
            if (path.EndsWith(LogFileNames.Name(0, LogFileNames.LogSuffix), StringComparison.Ordinal) && reader.ThreadState.HasFlag(ThreadState.Unstarted))
            {
                reader.Start();
                Eventually.Holds(() => !reader.IsAlive || reader.ThreadState.HasFlag(ThreadState.WaitSleepJoin));
            }
        };
        fixture.Log.TruncateFullyAndStartAt(0);
        reader.Join();

        Assert.Equal(ErrorCode.OffsetOutOfRange, error);
        Assert.Empty(fixture.Logger.Lines);
    }

    private static void Fill(LogFixture fixture)
    {
        for (int offset = 0; offset < End; offset++)
        {
            if (offset % PerSegment == 0)
            {
                fixture.Log.Roll();
            }

            fixture.AppendValues($"{offset:00}");
        }

        fixture.Log.AdvanceHighWatermark(PerSegment);
    }

    private void Reopen(bool isClean, Action damage)
    {
        if (isClean)
        {
            Log.Close();
            damage();
            _fixture.Reopen(isClean, End, logStartOffset: 0);
            return;
        }

        Log.Flush();
        damage();
        _fixture.Crash(End);
    }

    private string PathOf(long segment) => Path.Combine(_fixture.Directory, LogFileNames.Name(segment, LogFileNames.LogSuffix));

    private void Delete(long segment, bool withIndexes)
    {
        foreach (string name in _fixture.FileNames().Where(name => name.StartsWith(LogFileNames.Prefix(segment), StringComparison.Ordinal)))
        {
            if (withIndexes || name.EndsWith(LogFileNames.LogSuffix, StringComparison.Ordinal))
            {
                _fixture.Storage.DeleteFile(Path.Combine(_fixture.Directory, name));
            }
        }
    }

    private void Flip(long segment, int batch, int position)
    {
        using IStorageFile file = _fixture.Storage.Open(PathOf(segment), StorageOpenMode.Existing);
        byte[] value = new byte[1];
        file.Read(value, (batch * _batchBytes) + position);
        value[0] ^= 1;
        file.Write(value, (batch * _batchBytes) + position);
    }

    private void Corrupt(long segment, int batch)
    {
        using IStorageFile file = _fixture.Storage.Open(PathOf(segment), StorageOpenMode.Existing);
        file.Write([byte.MaxValue], (batch * _batchBytes) + RecordBatch.HeaderSize);
    }
}
