using System.Runtime.CompilerServices;
using Compat.Log.Configuration;
using Compat.Log.Segments;
using Compat.Log.Tests.Cleaning;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log.Tests;

/// <summary>
/// A log as Apache Kafka 4.4 left it, in WrittenByKafka: two segments, index.interval.bytes=200, three leader epochs. In each of three rounds
/// producer 7 wrote a batch of two records with each codec, and producer 8 a transaction, of which the second is committed.
/// </summary>
public class WrittenByKafkaTests
{
    private const int LogEndOffset = 36;

    private static readonly LogConfig Config = LogConfig.Default with { IndexIntervalBytes = 200 };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Everything_is_there_and_the_log_goes_on(bool isClean)
    {
        LogFixture fixture = new(Files(_ => true), Config, isClean: isClean);
        PartitionLog log = fixture.Log;
        log.AdvanceHighWatermark(LogEndOffset);

        Assert.Empty(fixture.Logger.Lines);
        Assert.Equal((0, LogEndOffset, 2), (log.LogStartOffset, log.LogEndOffset, log.SegmentCount));
        List<string?> committed = [.. Keyed.Committed(log).Select(record => record.Value)];
        Assert.Equal(31, committed.Count);
        Assert.Equal("idempotent 2 4", committed[^2]);
        Assert.Contains("committed 1", committed);
        Assert.Equal(26, log.OffsetForTimestamp(1_700_000_000_110)?.Offset);

        byte[] last = Batches.FromProducer(7, 0, sequence: 28, count: 2);
        Assert.Equal(32, fixture.Append(last, leaderEpoch: 6).FirstOffset);
        Assert.Equal(LogEndOffset, fixture.Append(Batches.FromProducer(7, 0, sequence: 30), leaderEpoch: 6).FirstOffset);
        Assert.Equal(ErrorCode.InvalidProducerEpoch, fixture.Append(Batches.FromProducer(8, 0, sequence: 3), leaderEpoch: 6).ErrorCode);
    }

    [Fact]
    public void Indexes_made_anew_are_the_same_to_the_byte()
    {
        LogFixture fixture = new(Files(name => name.EndsWith(LogFileNames.LogSuffix, StringComparison.Ordinal)), Config, isClean: false);
        fixture.Log.Close();

        string[] made = [.. Names().Where(name => name.EndsWith("index", StringComparison.Ordinal) || name == "leader-epoch-checkpoint")];
        Assert.Equal(7, made.Length);
        Assert.All(made, name => Assert.Equal(File.ReadAllBytes(Path.Combine(Folder(), name)), fixture.Storage.ReadAllBytes(Path.Combine(fixture.Directory, name))));
    }

    private static MemoryStorage Files(Func<string, bool> isWanted)
    {
        var storage = new MemoryStorage(TimeProvider.System);
        string directory = Path.Combine(LogFixture.Root, "topic-0");
        storage.CreateDirectory(directory);
        foreach (string name in Names().Where(isWanted))
        {
            storage.WriteAllBytes(Path.Combine(directory, name), File.ReadAllBytes(Path.Combine(Folder(), name)), flush: false);
        }

        return storage;
    }

    private static IEnumerable<string> Names() => Directory.GetFiles(Folder()).Select(path => Path.GetFileName(path)!);

    private static string Folder([CallerFilePath] string thisFile = "") => Path.Combine(Path.GetDirectoryName(thisFile)!, "WrittenByKafka");
}
