using Compat.Log.Checkpoints;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

public class LastRunTests
{
    private const string Directory = "/data";
    private const string FilePath = $"{Directory}/{LastRun.FileName}";

    private static readonly LastRun AllButLoad = new(42, new FlushedTopics(HasUnlisted: true, new HashSet<string> { "load" }));

    private readonly FaultyStorage _storage = new(new MemoryStorage(new FakeTimeProvider()));

    public LastRunTests()
    {
        _storage.CreateDirectory(Directory);
    }

    [Fact]
    public void A_run_is_read_as_it_was_written()
    {
        AllButLoad.Write(_storage, Directory);

        LastRun read = LastRun.Read(_storage, Directory)!;

        Assert.Equal((42, true, false), (read.BrokerEpoch, read.Flushed.Contains("orders"), read.Flushed.Contains("load")));
    }

    [Theory]
    [InlineData("load", "toad")]
    [InlineData("load\n", "")]
    [InlineData("42", "43")]
    [InlineData("all but", "only")]
    public void A_damaged_file_says_nothing(string part, string replacement)
    {
        AllButLoad.Write(_storage, Directory);

        _storage.ReplaceAllText(FilePath, _storage.ReadAllText(FilePath)!.Replace(part, replacement, StringComparison.Ordinal), flush: false);

        Assert.Null(LastRun.Read(_storage, Directory));
    }

    [Fact]
    public void No_topic_counts_as_flushed_on_a_file_system_that_cannot_flush()
    {
        _storage.IsFlushUnsupported = true;

        AllButLoad.Write(_storage, Directory);

        Assert.False(LastRun.Read(_storage, Directory)!.Flushed.Contains("orders"));
    }
}
