using System.Buffers.Binary;
using Compat.Log.Damage;
using Compat.Log.Files;
using Compat.Log.Loading;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log.Tests;

/// <summary>A replay of a log with three segments of ten batches passes no damage unnoticed.</summary>
public sealed class ReplayDamageTests
{
    private const string Directory = "/data/_schemas-0";
    private const int PerSegment = 10;
    private const int End = 3 * PerSegment;

    private readonly LogFixture _fixture = new();
    private readonly int _batchBytes;
    private PartitionLog _log;

    public ReplayDamageTests()
    {
        _log = Open(isClean: true);
        for (int offset = 0; offset < End; offset++)
        {
            if (offset > 0 && offset % PerSegment == 0)
            {
                _log.Roll();
            }

            Append(offset);
        }

        _batchBytes = (int)_log.Size / End;
    }

    [Theory]
    [InlineData(0)]
    [InlineData(13)]
    [InlineData(19)]
    [InlineData(29)]
    public void Each_flipped_bit_stops_the_replay_and_is_confirmed_or_changes_no_record(int offset)
    {
        List<long?> suspected = [];
        _fixture.Context.OnDamageSuspected = (_, at) => suspected.Add(at);
        _log.HasOtherReplicas = true;
        string[] whole = Values();
        for (int bit = 0; bit < 8 * _batchBytes; bit++)
        {
            suspected.Clear();
            Flip(offset, bit / 8, 1 << (bit % 8));
            try
            {
                Assert.Equal(whole, Values());
            }
            catch (LogDamagedException)
            {
                Assert.True(_log.Damage.Check(suspected[0]), $"bit {bit}");
            }

            Flip(offset, bit / 8, 1 << (bit % 8));
            Restart();
            _log.HasOtherReplicas = true;
        }
    }

    [Theory]
    [InlineData(13, 11, "12 [13,14) 14")]
    [InlineData(13, 16, "12 [13,14) 14")]
    [InlineData(13, 23, "12 [13,14) 14")]
    [InlineData(13, 65, "12 [13,14) 14")]
    [InlineData(19, 16, "18 [19,20) 20")]
    [InlineData(29, 65, "28 [29,30)")]
    public void Final_damage_is_reported_at_its_place(int offset, int position, string expected)
    {
        Flip(offset, position, 0x80);

        Assert.Contains(expected, Story(), StringComparison.Ordinal);
        Assert.Equal(End - 1, Values().Length);
    }

    [Theory]
    [InlineData(16)]
    [InlineData(65)]
    public void Records_that_follow_a_damaged_last_batch_are_replayed(int position)
    {
        Flip(29, position, 0x80);
        Assert.EndsWith("28 [29,30)", Story(), StringComparison.Ordinal);

        Append(30);

        Assert.EndsWith("28 [29,30) 30", Story(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, "[0,10) 10")]
    [InlineData(10, "9 [10,20) 20")]
    public void A_hole_from_the_start_stops_the_replay_until_it_is_final_or_healed(int segment, string expected)
    {
        Restart(() => _fixture.Storage.DeleteFile(PathOf(segment)));
        _log.HasOtherReplicas = true;
        Assert.Throws<LogDamagedException>(Story);

        _log.Damage.IsTolerated = true;
        Assert.Contains(expected, Story(), StringComparison.Ordinal);

        _log.TruncateFullyAndStartAt(0);
        Assert.False(_log.Damage.HasKnownLosses);
    }

    [Fact]
    public void A_lost_end_outlasts_restarts_and_precedes_later_records()
    {
        Restart(() => Flip(29, 65, 1), isClean: false, recoveryPoint: End);
        Append(99);
        Restart();

        Assert.EndsWith("28 [29,30) [29,31)? 30", Story(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_damaged_list_of_lost_ends_counts_as_a_loss_of_unknown_size()
    {
        Restart(() => Flip(29, 65, 1), isClean: false);
        string path = Path.Combine(Directory, LogFiles.LostEnds.Name);

        Restart(() => _fixture.Storage.ReplaceAllText(path, _fixture.Storage.ReadAllText(path)!.Replace(" 31 ", " 30 ", StringComparison.Ordinal), flush: true));

        Assert.Equal(new LostOffsets(29, LostOffsets.UnknownEnd), Assert.Single(_log.Damage.FindKnownLosses(0)));
    }

    [Fact]
    public void A_torn_end_is_no_certain_loss_and_a_follower_forgets_it()
    {
        Restart(() => Flip(29, 65, 1), isClean: false);
        Assert.EndsWith("28 [29,31)?", Story(), StringComparison.Ordinal);

        byte[] batch = Batches.Of(_fixture.NowMs, "29");
        BinaryPrimitives.WriteInt64BigEndian(batch, 29);
        Assert.Equal(ErrorCode.None, _log.AppendAsFollower(batch).ErrorCode);
        Restart();

        Assert.False(_log.Damage.HasKnownLosses);
    }

    [Fact]
    public void A_missing_last_segment_has_no_known_size_after_a_crash()
    {
        Restart(() => _fixture.Storage.DeleteFile(PathOf(20)), isClean: false);

        Assert.EndsWith($"19 [20,{LostOffsets.UnknownEnd})", Story(), StringComparison.Ordinal);
    }

    private static string PathOf(int offset) => $"{Directory}/{offset / PerSegment * PerSegment:D20}.log";

    private void Append(int value) => Assert.Equal(ErrorCode.None, _log.AppendAsLeader(Batches.Of(_fixture.NowMs, $"{value:D2}"), 0, AppendOrigin.Client).ErrorCode);

    private string[] Values() => [.. Batches.Values(_log.ReplayBatches(_log.LogStartOffset)).Select(record => record.Value)];

    private string Story()
    {
        List<string> story = [];
        foreach (long offset in _log.ReplayBatches(_log.LogStartOffset, Note).Select(batch => batch.BaseOffset))
        {
            story.Add($"{offset}");
        }

        return string.Join(' ', story);

        void Note(LostOffsets lost) => story.Add($"[{lost.From},{lost.To}){(lost.IsCertain ? "" : "?")}");
    }

    private void Flip(int offset, int position, int mask)
    {
        using IStorageFile file = _fixture.Storage.Open(PathOf(offset), StorageOpenMode.Existing);
        int at = (offset % PerSegment * _batchBytes) + position;
        byte[] one = new byte[1];
        file.Read(one, at);
        one[0] ^= (byte)mask;
        file.Write(one, at);
    }

    private void Restart(Action? damage = null, bool isClean = true, long recoveryPoint = 0)
    {
        _log.Close();
        damage?.Invoke();
        _log = Open(isClean, recoveryPoint);
    }

    private PartitionLog Open(bool isClean, long recoveryPoint = 0) => PartitionLog.Open(_fixture.Context, Directory, new LogLoadOptions
    {
        TopicPartition = new TopicPartition("_schemas", 0),
        TopicId = LogFixture.TopicId,
        Config = _fixture.Config with { KeepsLostEnds = true },
        LastStop = isClean ? LastStop.Flushed : LastStop.Crash,
        RecoveryPoint = recoveryPoint,
    });
}
