using System.Text;
using Compat.Log.Configuration;
using Compat.Log.Damage;
using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Tests;

/// <summary>A flushed log has 40 batches of one record in several segments. Then its epoch file or the epoch of a batch changes.</summary>
public sealed class EpochDamageTests
{
    private const int End = 40;
    private const int EpochPosition = 15;

    private static readonly int[] Starts = [0, 9, 10, 24, 39];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void No_changed_byte_of_the_file_changes_an_epoch(bool isClean)
    {
        int length = ReadFile(Fill()).Length;
        foreach ((int position, char value) in Enumerable.Range(0, length).SelectMany(position => "0123456789 \n-x".Select(value => (position, value))))
        {
            LogFixture fixture = Fill();
            byte[] file = ReadFile(fixture);
            file[position] = (byte)value;

            Reopen(fixture, isClean, file);

            Assert.True(Expected().SequenceEqual(EpochsOf(fixture.Log)), $"The log has trusted {Encoding.ASCII.GetString(file)}");
        }
    }

    [Theory]
    [InlineData("0\n5\n0 0\n2 9\n4 10\n6 24\n8 39\n", false, 0)]
    [InlineData("0\n5\n0 0\n2 9\n4 10\n6 24\n7 39\n", true, 1)]
    [InlineData("0\n5\n0 0\n2 9\n4 10\n6 21\n8 39\n", true, 1)]
    [InlineData("0\n5\n0 0\n2 9", false, 1)]
    [InlineData("", false, 1)]
    public void Only_a_contradiction_makes_a_replica_damaged(string file, bool isDamaged, int warnings)
    {
        LogFixture fixture = Fill();
        fixture.HasOtherReplicas = true;

        Reopen(fixture, isClean: true, Encoding.ASCII.GetBytes(file));

        Assert.Equal(Expected(), EpochsOf(fixture.Log));
        Assert.Equal((isDamaged, warnings), (fixture.Log.LoadReport.Loss == LogLoss.Middle, fixture.Logger.Lines.Count));
    }

    [Theory]
    [InlineData(23, 1)]
    [InlineData(23, 99)]
    [InlineData(24, 1)]
    [InlineData(24, 99)]
    public void A_batch_with_a_changed_epoch_does_not_change_the_file(int offset, byte epoch)
    {
        LogFixture fixture = Fill();
        fixture.HasOtherReplicas = true;
        Segment segment = fixture.Log.Segments[fixture.Log.Segments.FloorIndex(offset)];
        int position = (offset - (int)segment.BaseOffset) * Batches.Of(1, "v").Length;
        using (IStorageFile file = fixture.Storage.Open(Path.Combine(fixture.Directory, LogFileNames.Name(segment.BaseOffset, LogFileNames.LogSuffix)), StorageOpenMode.Existing))
        {
            file.Write([epoch], position + EpochPosition);
        }

        Reopen(fixture, isClean: true, ReadFile(fixture));

        Assert.Equal(Expected(), EpochsOf(fixture.Log));
        Assert.Equal(LogLoss.Middle, fixture.Log.LoadReport.Loss);
    }

    private static IEnumerable<int> Expected() => Enumerable.Range(0, End).Select(offset => 2 * Array.FindLastIndex(Starts, start => start <= offset));

    private static IEnumerable<int> EpochsOf(PartitionLog log) => Enumerable.Range(0, End).Select(offset => log.EpochForOffset(offset));

    private static LogFixture Fill()
    {
        var fixture = new LogFixture(config: LogConfig.Default with { SegmentBytes = 900, IndexIntervalBytes = 200 });
        foreach (int epoch in Expected())
        {
            fixture.Append(Batches.Of(1, "v"), epoch);
        }

        fixture.Log.Close();
        return fixture;
    }

    private static byte[] ReadFile(LogFixture fixture) => fixture.Storage.ReadAllBytes(Path.Combine(fixture.Directory, LogFiles.Epochs.Name))!;

    private static void Reopen(LogFixture fixture, bool isClean, byte[] epochFile)
    {
        fixture.Storage.WriteAllBytes(Path.Combine(fixture.Directory, LogFiles.Epochs.Name), epochFile, flush: true);
        fixture.Reopen(isClean, recoveryPoint: End, logStartOffset: 0);
    }
}
