using System.Buffers.Binary;
using Compat.Log.Configuration;
using Compat.Log.Damage;
using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log.Tests;

/// <summary>Offset 0 is a plain record. One producer has two transactions at the offsets 1 and 3, with their markers at 2 and 4.</summary>
public sealed class UnknownResultTests
{
    private const long Producer = 7;
    private const int End = 5;

    private readonly List<(long Segment, int Position, int Size)> _places = [];
    private readonly LogFixture _fixture = new(config: LogConfig.Default);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_changed_byte_of_a_marker_changes_a_result(bool isFirstCommitted)
    {
        for (int position = 0; position < Batches.Marker(commit: true, Producer, 0).Length; position++)
        {
            var test = new UnknownResultTests();
            test.Write(isFirstCommitted);
            test.Flip(batch: 2, position);

            test._fixture.Crash(recoveryPoint: End);

            Assert.Contains(test.Read(1), (string[])["CorruptMessage", isFirstCommitted ? "committed" : "aborted"]);
            Assert.Equal(("committed", isFirstCommitted ? "aborted" : "committed"), (test.Read(0), test.Read(3)));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_changed_byte_of_a_marker_enters_a_rebuilt_index(bool isFirstCommitted)
    {
        for (int position = 0; position < Batches.Marker(commit: true, Producer, 0).Length; position++)
        {
            var test = new UnknownResultTests();
            test.Write(isFirstCommitted);
            test._fixture.Log.Roll();
            test.Flip(batch: 2, position);

            test._fixture.Crash(recoveryPoint: End, damage: storage => storage.DeleteFile(Path.ChangeExtension(test.PathOf(2), LogFileNames.OffsetIndexSuffix)));

            Assert.Contains(test.Read(1), (string[])["CorruptMessage", isFirstCommitted ? "committed" : "aborted"]);
        }
    }

    [Fact]
    public void An_abort_outlasts_the_deletion_of_all_indexes_of_an_open_log()
    {
        Write(isFirstCommitted: false);
        _fixture.Log.Roll();
        _fixture.Restart(End);
        foreach (string suffix in (string[])[".index", ".timeindex", ".txnindex", ".txncrc"])
        {
            _fixture.Storage.DeleteFile(Path.ChangeExtension(PathOf(2), suffix));
        }

        _fixture.Log.Segments[_fixture.Log.Segments.FloorIndex(2)].EnsureIndexesLoaded();
        _fixture.Restart(End);

        Assert.Equal("aborted", Read(1));
    }

    [Fact]
    public void A_later_commit_does_not_decide_a_transaction_whose_marker_was_cut_off()
    {
        _fixture.WasEachMarkerFlushed = true;
        Write(isFirstCommitted: false);
        Flip(batch: 2, position: 70);
        _fixture.Crash();

        Append(Batches.Marker(commit: true, Producer, 0), AppendOrigin.Coordinator);

        Assert.Equal("CorruptMessage", Read(1));
    }

    [Fact]
    public void A_hole_before_the_latest_marker_leaves_the_result_to_the_coordinator()
    {
        _fixture.WasEachMarkerFlushed = true;
        Append(Batches.FromProducer(Producer, 0, 0, transactional: true));
        Append(Batches.Of(1_700_000_000_000, "unflushed"));
        Append(Batches.Marker(commit: true, Producer, 0), AppendOrigin.Coordinator);
        byte[] bytes = _fixture.Storage.ReadAllBytes(PathOf(1))!;
        bytes.AsSpan(_places[1].Position, _places[1].Size).Clear();

        _fixture.Crash(damage: storage => storage.WriteAllBytes(PathOf(1), bytes, flush: false));

        Assert.Equal(1, _fixture.Log.LogEndOffset);
        Assert.Null(_fixture.Log.Damage.UnknownResults.FindFrom(0));
    }

    [Fact]
    public void The_refusal_outlasts_a_clean_restart_and_spares_other_readers()
    {
        Write(isFirstCommitted: false);
        Flip(batch: 2, position: 70);
        _fixture.Crash(recoveryPoint: End);

        _fixture.Restart(End);

        _fixture.Log.AdvanceHighWatermark(End);
        using LogReadResult before = _fixture.Log.Read(0, int.MaxValue, FetchIsolation.TransactionCommitted, minOneBatch: true);
        using LogReadResult refused = _fixture.Log.Read(1, int.MaxValue, FetchIsolation.TransactionCommitted, minOneBatch: true);
        using LogReadResult uncommitted = _fixture.Log.Read(1, int.MaxValue, FetchIsolation.HighWatermark, minOneBatch: true);
        Assert.Equal(_places[0].Size, before.Records.Size);
        Assert.Equal((ErrorCode.CorruptMessage, (1L, 3L)), (refused.ErrorCode, refused.DamagedOffsets));
        Assert.Equal(_places[1].Size, uncommitted.Records.Size);
    }

    [Fact]
    public void A_damaged_record_within_a_transaction_leaves_its_result_known()
    {
        Append(Batches.Of(1, "plain"));
        Append(Batches.FromProducer(Producer, 0, 0, transactional: true));
        Append(Batches.Of(1, "a record of another producer"));
        Append(Batches.Marker(commit: false, Producer, 0), AppendOrigin.Coordinator);
        _fixture.Log.Flush();
        Flip(batch: 2, position: 70);

        _fixture.Crash(recoveryPoint: 4);

        Assert.Equal("aborted", Read(1));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_missing_segment_hides_the_transaction_that_it_may_have_aborted(bool isClean)
    {
        Write(isFirstCommitted: false, rolls: true);
        _fixture.Log.Close();
        _fixture.Storage.DeleteFile(PathOf(batch: 2));

        _fixture.Reopen(isClean, recoveryPoint: End, logStartOffset: 0);

        Assert.Equal(("CorruptMessage", "committed"), (Read(1), Read(3)));
    }

    [Theory]
    [InlineData(false, "CorruptMessage")]
    [InlineData(true, "open")]
    public void A_lost_last_marker_is_refused_unless_a_leader_can_send_it(bool hasOtherReplicas, string expected)
    {
        Write(isFirstCommitted: false);
        _fixture.Log.Close();
        using (IStorageFile file = _fixture.Storage.Open(PathOf(batch: 4), StorageOpenMode.Existing))
        {
            file.Truncate(_places[4].Position);
        }

        _fixture.HasOtherReplicas = hasOtherReplicas;
        _fixture.Reopen(isClean: true, recoveryPoint: End, logStartOffset: 0);

        Assert.Equal(("aborted", expected), (Read(1), Read(3)));
    }

    [Fact]
    public void A_replica_refuses_until_it_is_copied_again()
    {
        Write(isFirstCommitted: false);
        Flip(batch: 2, position: 70);
        _fixture.HasOtherReplicas = true;
        _fixture.Crash(recoveryPoint: End);
        _fixture.Restart(End);
        Assert.Equal(("NotLeaderOrFollower", LogLoss.Middle), (Read(1), _fixture.Log.LoadReport.Loss));

        _fixture.Log.Keeper.StartCopy(OldRecords.Deleted);

        Assert.DoesNotContain(LogFiles.UnknownResults.Name, _fixture.FileNames());
        Assert.Null(_fixture.Log.Damage.UnknownResults.FindFrom(0));
    }

    [Fact]
    public void A_consumer_in_a_gap_before_the_transaction_gets_the_error_too()
    {
        byte[] batch = Batches.FromProducer(Producer, 0, 0, transactional: true);
        BinaryPrimitives.WriteInt64BigEndian(batch, 3);
        Append(Batches.Of(1, "plain"));
        _fixture.Log.AppendAsFollower(batch);

        _fixture.Log.TryAddUnknownResult(3, 4);

        Assert.Equal(("committed", "CorruptMessage"), (Read(0), Read(1)));
    }

    [Fact]
    public void A_damaged_list_refuses_everything_that_it_can_have_named()
    {
        Write(isFirstCommitted: false);
        _fixture.Storage.WriteAllBytes(Path.Combine(_fixture.Directory, LogFiles.UnknownResults.Name), "1 3 l"u8.ToArray(), flush: true);

        _fixture.Restart(End);

        Assert.Equal(("CorruptMessage", "CorruptMessage"), (Read(0), Read(3)));
    }

    private void Write(bool isFirstCommitted, bool rolls = false)
    {
        Append(Batches.Of(1, "plain"));
        foreach ((int sequence, bool isCommitted) in (ReadOnlySpan<(int, bool)>)[(0, isFirstCommitted), (1, !isFirstCommitted)])
        {
            Append(Batches.FromProducer(Producer, 0, sequence, transactional: true), rolls: rolls);
            Append(Batches.Marker(isCommitted, Producer, 0), AppendOrigin.Coordinator, rolls);
        }

        _fixture.Log.Flush();
    }

    private void Append(byte[] batch, AppendOrigin origin = AppendOrigin.Client, bool rolls = false)
    {
        if (rolls)
        {
            _fixture.Log.Roll();
        }

        Segment active = _fixture.Log.Segments.Active;
        _places.Add((active.BaseOffset, active.Size, batch.Length));
        Assert.Equal(ErrorCode.None, _fixture.Append(batch, origin: origin).ErrorCode);
    }

    private string PathOf(int batch) => Path.Combine(_fixture.Directory, LogFileNames.Name(_places[batch].Segment, LogFileNames.LogSuffix));

    private void Flip(int batch, int position)
    {
        using IStorageFile file = _fixture.Storage.Open(PathOf(batch), StorageOpenMode.Existing);
        byte[] one = new byte[1];
        file.Read(one, _places[batch].Position + position);
        one[0] ^= 1;
        file.Write(one, _places[batch].Position + position);
    }

    // What a read_committed consumer makes of the record at an offset.
    private string Read(long offset)
    {
        _fixture.Log.AdvanceHighWatermark(End);
        using LogReadResult read = _fixture.Log.Read(offset, maxBytes: 0, FetchIsolation.TransactionCommitted, minOneBatch: true);
        return read switch
        {
            { ErrorCode: not ErrorCode.None } => $"{read.ErrorCode}",
            { Records.Size: 0 } => "open",
            _ when read.AbortedTransactions!.Any(each => each.FirstOffset <= offset && offset < each.LastOffset) => "aborted",
            _ => "committed",
        };
    }
}
