using System.Buffers.Binary;
using System.IO.Hashing;
using Compat.Log.Configuration;
using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Tests;

/// <summary>Reads of a log whose stored batches have changed.</summary>
public sealed class CorruptBatchTests
{
    private const int Count = 10;
    private const int BaseOffsetLowByte = 7;
    private const int EpochLowByte = 15;
    private const int Magic = 16;

    private readonly LogFixture _fixture = new(config: LogConfig.Default with { IndexIntervalBytes = 1 });
    private readonly int _batchBytes;

    public CorruptBatchTests()
    {
        for (int offset = 0; offset < Count; offset++)
        {
            _fixture.Append(Batches.Of(_fixture.NowMs + offset, $"{offset}"));
        }

        _batchBytes = (int)Log.Size / Count;
        Log.AdvanceHighWatermark(Count);
    }

    private PartitionLog Log => _fixture.Log;

    [Fact]
    public void A_read_ends_before_a_corrupt_batch_and_later_offsets_stay_readable()
    {
        RestartWithCorruptRecord(4);

        Assert.Equal("0 1 2 3", Read(0));
        Assert.Equal("CorruptMessage", Read(4));
        Assert.Equal("5 6 7 8 9", Read(5));
    }

    [Fact]
    public void Consumers_retry_while_another_replica_may_be_whole()
    {
        RestartWithCorruptRecord(4);
        Log.HasOtherReplicas = true;
        bool? isConfirmed = null;
        _fixture.Context.OnDamageSuspected = (log, offset) => isConfirmed = log.Damage.Check(offset);

        Assert.Equal("NotLeaderOrFollower", Read(4));
        Assert.True(isConfirmed);
        Assert.Equal("CorruptMessage", Read(4, FetchIsolation.LogEnd));
        Assert.Throws<LogDamagedException>(() => Log.OffsetForTimestamp(_fixture.NowMs + 4));
        Assert.Empty(Remedies());

        Log.Damage.IsTolerated = true;
        Assert.Equal("CorruptMessage", Read(4));
        Assert.Equal(5, Log.OffsetForTimestamp(_fixture.NowMs + 4)?.Offset);
    }

    [Fact]
    public void The_remedy_is_logged_once_a_minute()
    {
        RestartWithCorruptRecord(4);

        Read(4);
        Read(4);
        string line = Assert.Single(Remedies());
        _fixture.Time.Advance(TimeSpan.FromMinutes(1));
        Read(4);

        Assert.Contains("topic-0 get CORRUPT_MESSAGE at the offsets 4 to 4", line, StringComparison.Ordinal);
        Assert.Contains("--topic topic:0 --reset-offsets --to-offset 5 ", line, StringComparison.Ordinal);
        Assert.Equal(2, Remedies().Count);
    }

    [Fact]
    public void Records_that_are_appended_after_a_corrupt_end_are_readable()
    {
        _fixture.Config = LogConfig.Default;
        RestartWithCorruptRecord(Count - 1);
        Assert.Equal("CorruptMessage", Read(Count - 1));

        for (int added = 0; added < 20; added++)
        {
            _fixture.AppendValues("next");
        }

        Log.AdvanceHighWatermark(Log.LogEndOffset);
        Assert.Equal(string.Join(' ', Enumerable.Range(Count, 20)), Read(Count));
        Assert.Equal("CorruptMessage", Read(Count - 1));
    }

    [Theory]
    [InlineData(0, Magic)]
    [InlineData(5, Magic)]
    [InlineData(Count - 1, Magic)]
    [InlineData(5, BaseOffsetLowByte)]
    [InlineData(Count - 1, BaseOffsetLowByte)]
    public void A_broken_header_is_found_in_the_newest_batches_of_this_process(int damaged, int field)
    {
        Change(damaged, field, 0x40);

        Assert.Equal(damaged == 0 ? "CorruptMessage" : string.Join(' ', Enumerable.Range(0, damaged)), Read(0));
        Assert.Equal("CorruptMessage", Read(damaged));
    }

    [Fact]
    public void A_check_that_finds_damage_withdraws_batches_that_this_process_has_written()
    {
        Change(4, _batchBytes - 2, 1);

        Assert.True(Log.Damage.Check(offset: null));

        Assert.Equal("CorruptMessage", Read(4));
    }

    [Fact]
    public void A_follower_copies_no_hole_for_a_batch_whose_offset_was_lowered()
    {
        Log.Close();
        Change(4, BaseOffsetLowByte, 4);
        Restart();

        Assert.Equal("CorruptMessage", Read(4, FetchIsolation.LogEnd));
    }

    [Fact]
    public void A_leader_epoch_that_contradicts_the_epoch_file_and_the_next_batch_is_damage()
    {
        Log.Close();
        Change(4, EpochLowByte, 8);
        Restart();

        Assert.Equal(("0 1 2 3", "CorruptMessage"), (Read(0), Read(4)));
        Assert.True(Log.Damage.Check(offset: 4));
    }

    [Fact]
    public void Gaps_and_epochs_that_go_back_are_no_damage()
    {
        foreach ((long offset, int epoch) in new[] { (15L, 5), (17, 0), (18, 3), (30, 3) })
        {
            byte[] batch = Batches.Of(_fixture.NowMs, "copied");
            BinaryPrimitives.WriteInt64BigEndian(batch, offset);
            batch[EpochLowByte] = (byte)epoch;
            Assert.Equal(ErrorCode.None, Log.AppendAsFollower(batch).ErrorCode);
        }

        Restart();

        Assert.Equal("9 15 17 18 30", Read(9));
        Assert.False(Log.Damage.Check(offset: null));
    }

    [Fact]
    public void An_old_message_is_refused_for_good_and_hides_no_later_damage()
    {
        Log.Close();
        byte[] old = new byte[_batchBytes];
        BinaryPrimitives.WriteInt32BigEndian(old.AsSpan(8), _batchBytes - RecordBatch.LogOverhead);
        BinaryPrimitives.WriteUInt32BigEndian(old.AsSpan(12), Crc32.HashToUInt32(old.AsSpan(Magic)));
        using (IStorageFile file = OpenSegment())
        {
            file.Write(old, 0);
        }

        Restart();
        Log.HasOtherReplicas = true;

        Assert.Equal("CorruptMessage", Read(0));
        Assert.False(Log.Damage.Check(offset: null));
        Change(4, _batchBytes - 2, 1);
        Assert.True(Log.Damage.Check(offset: null));
    }

    [Fact]
    public void A_batch_is_verified_once()
    {
        Restart();
        Read(0);

        // Only another verification could notice this.
        Change(4, _batchBytes - 2, 1);

        Assert.Equal("4 5 6 7 8 9", Read(4));
    }

    [Fact]
    public void Recovery_leaves_nothing_to_verify()
    {
        _fixture.Reopen(isClean: false, recoveryPoint: 0, logStartOffset: 0);

        Assert.Equal(0, Log.Segments.Active.Verified.TrustedFrom);
    }

    [Fact]
    public void A_truncation_drops_the_ranges_that_it_cuts()
    {
        Restart();
        Read(0);
        Log.TruncateTo(5);
        _fixture.AppendValues("a longer value", "and another");
        Log.AdvanceHighWatermark(Log.LogEndOffset);

        Assert.Null(Log.Segments.Active.Verified.EndOfRangeAt(6 * _batchBytes));
        Assert.Equal("3 4 5", Read(3));
    }

    [Fact]
    public void Scattered_readers_leave_a_limited_number_of_ranges()
    {
        const int Readers = 3 * VerifiedRanges.MaxCount;
        for (int batch = 0; batch < 3 * Readers; batch++)
        {
            _fixture.AppendValues(new string('x', 20_000));
        }

        Restart();
        for (int reader = 0; reader < Readers; reader++)
        {
            using LogReadResult read = Log.Read(Count + (3 * reader), maxBytes: 1, FetchIsolation.LogEnd, minOneBatch: true);
            Assert.Equal(Count + (3 * reader), new RecordBatch(read.Records.Memory).BaseOffset);
        }

        Assert.Equal(VerifiedRanges.MaxCount, Log.Segments.Active.Verified.Count);
    }

    private List<string> Remedies() => [.. _fixture.Logger.Lines.Where(line => line.Contains("CORRUPT_MESSAGE", StringComparison.Ordinal))];

    private void RestartWithCorruptRecord(int offset)
    {
        Log.Close();
        Change(offset, _batchBytes - 2, 1);
        Restart();
    }

    private void Restart()
    {
        _fixture.Restart(recoveryPoint: Log.LogEndOffset);
        Log.AdvanceHighWatermark(Log.LogEndOffset);
    }

    // The base offsets of the batches, or the error.
    private string Read(long offset, FetchIsolation isolation = FetchIsolation.HighWatermark)
    {
        using LogReadResult read = Log.Read(offset, int.MaxValue, isolation, minOneBatch: true);
        List<long> offsets = [];
        foreach (RecordBatch batch in new RecordBatches(read.Records.Memory))
        {
            offsets.Add(batch.BaseOffset);
        }

        return read.ErrorCode == ErrorCode.None ? string.Join(' ', offsets) : $"{read.ErrorCode}";
    }

    private IStorageFile OpenSegment() =>
        _fixture.Storage.Open(Path.Combine(_fixture.Directory, LogFileNames.Name(0, LogFileNames.LogSuffix)), StorageOpenMode.Existing);

    private void Change(int offset, int field, byte bits)
    {
        using IStorageFile file = OpenSegment();
        byte[] value = new byte[1];
        file.Read(value, (offset * _batchBytes) + field);
        value[0] ^= bits;
        file.Write(value, (offset * _batchBytes) + field);
    }
}
