using Compat.Log.Configuration;
using Compat.Log.Files;
using Compat.Log.Tests.Moving;
using Compat.Platform.Files;

namespace Compat.Log.Tests.Cleaning;

public sealed class CleaningProgressTests
{
    private const string Checkpoint = "/a/cleaner-offset-checkpoint";

    private static readonly LogConfig Compacted = MoveFixture.SmallSegments with { CleanupCompact = true, CleanupDelete = false };

    private readonly MoveFixture _broker = new();

    [Theory]
    [InlineData(Checkpoint)]
    [InlineData("/a/t-0/cleaned-offset")]
    public void No_changed_bit_raises_the_cleaned_offset(string path)
    {
        WriteAndMark(cleanedOffset: 4);
        MemoryStorage whole = _broker.Memory.Copy();
        Assert.Equal(4, StartOn(whole.Copy()));

        for (int bit = 0; bit < whole.ReadAllBytes(path)!.Length * 8; bit++)
        {
            MemoryStorage damaged = whole.Copy();
            byte[] bytes = damaged.ReadAllBytes(path)!;
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
            damaged.WriteAllBytes(path, bytes, flush: true);

            Assert.Contains(StartOn(damaged), (long[])[0, 4]);
        }
    }

    [Fact]
    public void A_folder_from_before_its_compaction_is_compacted_from_its_start()
    {
        WriteAndMark(cleanedOffset: 4);

        _broker.Memory.DeleteFile($"/a/t-0/{LogFiles.CleanedOffset.Name}");

        Assert.Equal(0, StartOn(_broker.Memory));
    }

    [Theory]
    [InlineData(0, 0, true, 5)]
    [InlineData(4, 4, false, 0)]
    [InlineData(5, 0, true, 0)]
    [InlineData(8, 5, true, 5)]
    public void A_log_that_ends_below_the_confirmed_offset_has_returned_to_its_past(int end, int cleanedOffset, bool mayFollow, long confirmed)
    {
        var fixture = new LogFixture(config: Compacted);
        for (int offset = 0; offset < end; offset++)
        {
            fixture.Append(Keyed.Batch(1, [($"{offset}", "v")]));
        }

        fixture.Log.Cleaning.TryMarkCleaned(cleanedOffset, fixture.Log.Cuts);

        Assert.Equal(mayFollow, fixture.Log.Cleaning.TryFollow(5));
        fixture.Flushes.RunAll();
        fixture.Restart(end);
        Assert.Equal(confirmed, fixture.Log.Cleaning.ConfirmedOffset);
    }

    [Fact]
    public void A_tombstone_goes_only_after_its_confirmation_is_stored()
    {
        var fixture = new CleaningFixture(CleaningFixture.Compacted with { MinCleanableDirtyRatio = 0 });
        fixture.Log.HasOtherReplicas = true;
        fixture.Append(("key", "v"), ("key", null));
        Compact();
        Assert.True(fixture.Log.Tombstones.Confirm(2));
        fixture.Advance(fixture.Log.Config.DeleteRetentionMs + 1);

        Compact();

        Assert.DoesNotContain(fixture.Records(), record => record.Key == "key");
        fixture.Restart();
        Assert.Equal(2, fixture.Log.Cleaning.ConfirmedOffset);

        void Compact()
        {
            if (fixture.Log.CleanedOffset is not null)
            {
                fixture.Append(("other", "v"));
            }

            fixture.Roll();
            fixture.Log.ReplicaFlushes.Request();
            fixture.Log.ReplicaFlushes.Confirm(fixture.Log.ReplicaFlushes.Awaited!);
            Assert.True(fixture.Clean());
        }
    }

    private void WriteAndMark(long cleanedOffset)
    {
        using LogManager manager = _broker.Start(configOf: _ => Compacted);
        PartitionLog log = MoveFixture.Make(manager, Compacted);
        for (int offset = 0; offset < 20; offset++)
        {
            MoveFixture.Append(log, Keyed.Batch(1, [($"{offset}", "v")]));
        }

        Assert.True(log.Cleaning.TryMarkCleaned(cleanedOffset, log.Cuts));
    }

    private long StartOn(MemoryStorage storage)
    {
        using LogManager manager = _broker.Start(storage, _ => Compacted);
        return Assert.Single(manager.Logs).Cleaning.FirstDirtyOffset;
    }
}
