using Compat.Log.Cleaning;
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

    private string LimitPath => Path.Combine(_fixture.Directory, CleaningLimitFile.FileName);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_log_ends_where_a_segment_has_lost_its_records(bool hasLaterRecord)
    {
        WriteSegment("a", "kept");
        _cleaning.Log.RaiseCleaningLimit(0);
        WriteSegment("b", "lost");
        if (hasLaterRecord)
        {
            _cleaning.Append(("c", "later"));
        }

        _cleaning.Storage.WriteAllBytes(Path.Combine(_fixture.Directory, LogFileNames.Name(1, LogFileNames.LogSuffix)), [], flush: false);
        Recover();

        Assert.Equal([(0, "a", "kept")], _cleaning.Records());
        Assert.Equal(1, _cleaning.Log.LogEndOffset);
    }

    [Theory]
    [InlineData("current")]
    [InlineData("single replica")]
    [InlineData("missing")]
    [InlineData("torn")]
    public void A_gap_of_compaction_costs_no_record(string limit)
    {
        _cleaning.Log.RaiseCleaningLimit(0);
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

        Recover();

        Assert.Equal(before, _cleaning.Records());
    }

    private void Recover() => _fixture.Reopen(isClean: false, recoveryPoint: 0, logStartOffset: 0);

    private void WriteInTransaction(int sequence) =>
        _cleaning.Append(Keyed.FromProducer(producerId: 7, sequence, _cleaning.NowMs, transactional: true, ("b", "aborted")));

    private void WriteSegment(string key, string value)
    {
        _cleaning.Append((key, value));
        _cleaning.Roll();
    }
}
