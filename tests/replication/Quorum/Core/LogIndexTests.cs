using Compat.Replication.Metadata;
using Compat.Replication.Quorum.Core;

namespace Compat.Replication.Tests.Quorum.Core;

/// <summary>A log with a snapshot of offsets 0 to 2, followed by two records of epoch 4 and one of epoch 6.</summary>
public sealed class LogIndexTests
{
    private static readonly OffsetAndEpoch Snapshot = new(3, 2);

    private readonly LogIndex _log = CoreScript.LogOf(1, 2, 2, 4, 4, 6);

    public LogIndexTests() => _log.AddSnapshot(Snapshot, Snapshot, Snapshot.Offset);

    [Theory]
    [InlineData(0, 0, FetchFit.NeedsSnapshot, 3, 2)]
    [InlineData(3, 3, FetchFit.NeedsSnapshot, 3, 2)]
    [InlineData(4, 1, FetchFit.NeedsSnapshot, 3, 2)]
    [InlineData(4, 2, FetchFit.Diverging, 3, 2)]
    [InlineData(4, 3, FetchFit.Diverging, 3, 2)]
    [InlineData(5, 5, FetchFit.Diverging, 5, 4)]
    [InlineData(3, 2, FetchFit.Valid, 0, 0)]
    internal void Only_a_prefix_of_the_log_may_be_continued(long offset, int epoch, FetchFit fit, long pointOffset, int pointEpoch) =>
        Assert.Equal((fit, new OffsetAndEpoch(pointOffset, pointEpoch)), _log.Validate(offset, epoch));

    [Fact]
    public void A_follower_without_the_leaders_epoch_keeps_no_record_of_a_later_one() => Assert.Equal(5, _log.TruncationPoint(new OffsetAndEpoch(9, 5)));

    [Fact]
    public void A_slow_snapshot_does_not_replace_a_newer_one()
    {
        var older = new OffsetAndEpoch(1, 1);

        _log.AddSnapshot(older, Snapshot, Snapshot.Offset);

        Assert.Equal(Snapshot, _log.LatestSnapshot);
    }
}
