using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Tests.Cleaning;

/// <summary>Recovery tells the lost end of a segment from a gap that compaction has left. No checkpoint survives these crashes.</summary>
public sealed class CleaningLimitTests
{
    private readonly CleaningFixture _cleaning = new();
    private readonly LogFixture _fixture;

    public CleaningLimitTests()
    {
        _cleaning.Log.HasOtherReplicas = true;
        _fixture = _cleaning.Fixture;
    }

    private string LimitPath => Path.Combine(_fixture.Directory, LogFiles.CleaningLimit.Name);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_log_ends_where_a_segment_has_lost_its_records(bool hasLaterRecord)
    {
        WriteSegment("a", "kept");
        _cleaning.Log.CleaningLimit.Raise(0);
        WriteSegment("b", "lost");
        if (hasLaterRecord)
        {
            _cleaning.Append(("c", "later"));
        }

        LoseSegment(1);
        Recover();

        Assert.Equal([(0, "a", "kept")], _cleaning.Records());
        Assert.Equal(1, _cleaning.Log.LogEndOffset);
    }

    [Fact]
    public void A_new_log_recognizes_a_lost_segment_before_the_cleaner_has_seen_it()
    {
        WriteSegment("a", "kept");
        WriteSegment("b", "lost");

        LoseSegment(1);
        Recover();

        Assert.Equal(1, _cleaning.Log.LogEndOffset);
    }

    [Fact]
    public void A_durable_single_replica_writes_a_lost_batch_again_when_its_producer_retries()
    {
        _cleaning.Log.HasOtherReplicas = false;
        _cleaning.Log.Config = _cleaning.Log.Config with { FlushMessages = 1 };
        WriteSegment("a", "kept");
        byte[] batch = Keyed.FromProducer(producerId: 7, sequence: 0, _cleaning.NowMs, transactional: false, ("b", "retried"));
        _cleaning.Append([.. batch]);
        _cleaning.Roll();

        LoseSegment(1);
        Recover();

        _cleaning.Append([.. batch]);
        Assert.Equal([(0, "a", "kept"), (1, "b", "retried")], _cleaning.Records());
    }

    [Fact]
    public void The_limit_covers_only_flushed_segments()
    {
        WriteSegment("a", "compacted");
        WriteSegment("b", "unflushed");

        _cleaning.Log.CleaningLimit.Raise(1);

        Assert.Equal(2, LogFiles.CleaningLimit.ReadNumber(_cleaning.Storage, _fixture.Directory));
        Assert.Equal(2, _cleaning.Log.RecoveryPoint);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_log_that_was_truncated_below_its_limit_recognizes_a_lost_segment(bool restarts)
    {
        WriteSegment("a", "kept");
        WriteSegment("b", "truncated");
        WriteSegment("c", "truncated");
        _cleaning.Log.CleaningLimit.Raise(1);
        _cleaning.Log.TruncateTo(1);
        if (restarts)
        {
            Recover();
            _cleaning.Log.HasOtherReplicas = true;
        }

        WriteSegment("b", "lost");
        LoseSegment(1);
        Recover();

        Assert.Equal(1, _cleaning.Log.LogEndOffset);
    }

    [Fact]
    public void A_full_disk_does_not_keep_a_new_log_from_rolling()
    {
        _cleaning.Append(("a", "kept"));
        _cleaning.Storage.Fault = (_, path) => path.Contains(LogFiles.CleaningLimit.Name + ".tmp", StringComparison.Ordinal) ? new StorageFullException("full") : null;

        _cleaning.Roll();

        Assert.Equal(2, _cleaning.Log.SegmentCount);
    }

    [Theory]
    [InlineData("current")]
    [InlineData("single replica")]
    [InlineData("missing")]
    [InlineData("torn")]
    [InlineData("passed by another program")]
    [InlineData("left by 0.9.0")]
    public void A_gap_of_compaction_costs_no_record(string limit)
    {
        _cleaning.Log.CleaningLimit.Raise(0);
        _cleaning.Log.HasOtherReplicas = limit != "single replica";
        _cleaning.Append(("a", "kept"));
        WriteInTransaction(sequence: 0);
        _cleaning.Roll();
        WriteInTransaction(sequence: 1);
        _cleaning.Marker(commit: false, producerId: 7);
        _cleaning.Append(("c", "later"));
        Assert.True(_cleaning.Clean());
        Assert.Equal([0, 2], _cleaning.Log.ReadBatches(0).Take(2).Select(batch => batch.BaseOffset));
        List<(long, string?, string?)> before = _cleaning.Records();

        if (limit == "missing")
        {
            _cleaning.Storage.DeleteFile(LimitPath);
        }
        else if (limit == "torn")
        {
            _cleaning.Storage.ReplaceAllText(LimitPath, "0", flush: false);
        }
        else if (limit == "passed by another program")
        {
            _cleaning.Storage.ReplaceAllText(LimitPath, "0\n", flush: false);
            DeleteWhatKafkaDeletesAtItsStart();
        }
        else if (limit == "left by 0.9.0")
        {
            _cleaning.Storage.DeleteFile(LimitPath);
            _cleaning.Storage.ReplaceAllText(Path.Combine(_fixture.Directory, "cleaning-limit"), "0\n", flush: false);
        }

        Recover();

        Assert.Equal(before, _cleaning.Records());
        Assert.DoesNotContain("cleaning-limit", _cleaning.FileNames());
    }

    private void DeleteWhatKafkaDeletesAtItsStart()
    {
        foreach (string name in _cleaning.FileNames().Where(name => name.EndsWith(".deleted", StringComparison.Ordinal)))
        {
            _cleaning.Storage.DeleteFile(Path.Combine(_fixture.Directory, name));
        }
    }

    private void LoseSegment(long baseOffset) =>
        _cleaning.Storage.WriteAllBytes(Path.Combine(_fixture.Directory, LogFileNames.Name(baseOffset, LogFileNames.LogSuffix)), [], flush: false);

    private void Recover() => _fixture.Reopen(isClean: false, recoveryPoint: 0, logStartOffset: 0);

    private void WriteInTransaction(int sequence) =>
        _cleaning.Append(Keyed.FromProducer(producerId: 7, sequence, _cleaning.NowMs, transactional: true, ("b", "aborted")));

    private void WriteSegment(string key, string value)
    {
        _cleaning.Append((key, value));
        _cleaning.Roll();
    }
}
