using Compat.Log.Cleaning;

namespace Compat.Log.Tests.Cleaning;

/// <summary>A replicated log is compacted only as far as the other replicas have flushed.</summary>
public sealed class FlushHoldTests : IDisposable
{
    private readonly CleaningFixture _fixture = new();
    private readonly LogCleaner _cleaner;
    private int _questions;

    public FlushHoldTests()
    {
        _cleaner = new LogCleaner(_fixture.Fixture.Context, () => [_fixture.Log], _ => { }, new LogCleanerOptions())
        {
            OnAwaitingReplicas = () => _questions++,
        };
        _fixture.Log.HasOtherReplicas = true;
        WriteSegment("first");
        WriteSegment("second");
    }

    private FlushHold Hold => _fixture.Log.ReplicaFlushes;

    private IEnumerable<string?> Values => _fixture.Records().Select(record => record.Value);

    public void Dispose() => _cleaner.Dispose();

    [Fact]
    public void A_due_log_asks_and_then_is_compacted_only_up_to_the_confirmed_mark()
    {
        Assert.False(CleanNext());
        Assert.Equal((1, 2), (_questions, Hold.Awaited?.FlushEnd));
        WriteSegment("third");
        Assert.False(CleanNext());

        Hold.Confirm(Hold.Awaited!);

        Assert.True(CleanNext());
        Assert.Equal(["second", "third"], Values);
        Assert.False(CleanNext());
        Assert.Equal(3, Hold.Awaited?.FlushEnd);
    }

    [Fact]
    public void A_confirmation_does_not_cover_the_records_that_follow_a_truncation()
    {
        Hold.Request();
        Hold.Confirm(Hold.Awaited!);
        _fixture.Log.TruncateTo(1);
        WriteSegment("other");

        Assert.False(CleanNext());
        Assert.Equal(["first", "other"], Values);
    }

    [Fact]
    public void A_single_replica_does_not_wait()
    {
        _fixture.Log.HasOtherReplicas = false;

        Assert.True(CleanNext());
        Assert.Equal(0, _questions);
    }

    [Fact]
    public void A_replica_out_of_sync_confirms_only_flushed_records()
    {
        _fixture.Append(("key", "unflushed"));
        Assert.True(_fixture.Log.AcknowledgeableOffset >= _fixture.Log.LogEndOffset);

        _fixture.Log.IsOutOfSync = true;

        Assert.True(_fixture.Log.AcknowledgeableOffset < _fixture.Log.LogEndOffset);
        _fixture.Log.Flush();
        Assert.Equal(_fixture.Log.LogEndOffset, _fixture.Log.AcknowledgeableOffset);
    }

    private bool CleanNext() => _cleaner.CleanNext(_fixture.Cleaner);

    private void WriteSegment(string value)
    {
        _fixture.Append(("key", value));
        _fixture.Roll();
    }
}
