using Compat.Replication.Following;
using Compat.Replication.Partitions;
using Compat.Replication.Tests.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging.Abstractions;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Following;

/// <summary>A fetcher with two partitions, one of which waits for the disk. The leader grants no session, so each request names all it fetches.</summary>
public sealed class SlowDiskTests : IDisposable
{
    private readonly PartitionFixture _fixture = new();
    private readonly Queue<Action> _diskWork = new();
    private readonly FollowedPartitions _followed;
    private int _wakeUps;

    public SlowDiskTests()
    {
        _fixture.Flushes.Intercept = _diskWork.Enqueue;
        _fixture.Apply([Broker(1), Broker(2), .. TopicOf("slow", Id(1), 1, 2, 1), .. TopicOf("other", Id(2), 1, 2, 1)]);
        _followed = NewFetcher();
        _followed.Set(Slow, leaderEpoch: 0);
        _followed.Set(_fixture["other", 0], leaderEpoch: 0);
    }

    private Partition Slow => _fixture["slow", 0];

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task A_deletion_is_confirmed_after_its_checkpoint_while_fetches_continue()
    {
        Answer(new() { Records = PartitionFixture.Batch("a", "b"), HighWatermark = 2, LogStartOffset = 1 });

        Assert.True(FetchSlow() is { FetchOffset: 2, LogStartOffset: 0 });
        await FinishDiskWorkAsync();
        Assert.True(FetchSlow() is { FetchOffset: 2, LogStartOffset: 1 });
    }

    [Fact]
    public async Task A_required_flush_holds_only_its_partition()
    {
        Slow.Log.Config = Slow.Log.Config with { FlushMessages = 1 };
        Answer(new() { Records = PartitionFixture.Batch("a"), HighWatermark = 1 });

        Assert.Null(FetchSlow());
        Assert.Equal(0, Slow.HighWatermark);
        await FinishDiskWorkAsync();
        Assert.Equal(1, FetchSlow()?.FetchOffset);
        Assert.Equal(1, Slow.HighWatermark);
    }

    [Fact]
    public async Task A_truncation_holds_only_its_partition()
    {
        Diverge();

        Assert.Null(FetchSlow());
        await FinishDiskWorkAsync();
        Assert.Equal(0, FetchSlow()?.FetchOffset);
    }

    [Fact]
    public async Task A_reset_to_an_offset_within_a_batch_holds_only_its_partition()
    {
        Answer(new() { ErrorCode = ErrorCode.OffsetOutOfRange });
        _followed.OnOffsets(Assert.Single(_followed.OutOfRange), ErrorCode.None, startOffset: 1, endOffset: 2, nowMs: 0);
        Assert.Null(FetchSlow());
        await FinishDiskWorkAsync();

        byte[] buffer = PartitionFixture.Batch("deleted", "kept");
        Answer(new() { Records = buffer, HighWatermark = 2, LogStartOffset = 1 });
        Array.Clear(buffer);
        Assert.Null(FetchSlow());
        await FinishDiskWorkAsync();

        Assert.Equal(2, FetchSlow()?.FetchOffset);
        Assert.Equal(1, Slow.Log.LogStartOffset);
    }

    [Fact]
    public async Task A_start_offset_that_a_truncation_has_withdrawn_is_reported_only_after_its_next_checkpoint()
    {
        Answer(new() { ErrorCode = ErrorCode.OffsetOutOfRange });
        _followed.OnOffsets(Assert.Single(_followed.OutOfRange), ErrorCode.None, startOffset: 1, endOffset: 2, nowMs: 0);
        FetchSlow();
        await FinishDiskWorkAsync();
        FetchSlow();
        await FinishDiskWorkAsync();
        Assert.True(FetchSlow() is { FetchOffset: 1, LogStartOffset: 1 });

        Answer(new() { Records = PartitionFixture.Batch("deleted", "kept"), HighWatermark = 2, LogStartOffset = 1 });
        FetchSlow();
        await FinishDiskWorkAsync();

        Assert.True(FetchSlow() is { FetchOffset: 2, LogStartOffset: 0 });
        await FinishDiskWorkAsync();
        Assert.True(FetchSlow() is { FetchOffset: 2, LogStartOffset: 1 });
    }

    [Fact]
    public async Task Another_fetcher_waits_for_a_pending_truncation()
    {
        Diverge();
        _followed.Remove(Slow);
        FollowedPartitions next = NewFetcher();
        next.Set(Slow, leaderEpoch: 0);

        Assert.Null(next.NextRequest(nowMs: 0));
        await FinishDiskWorkAsync();
        Assert.Equal(0, next.NextRequest(nowMs: 0)?.Topics[0].Partitions[0].FetchOffset);
    }

    [Fact]
    public async Task A_pending_truncation_changes_nothing_after_the_fetchers_have_stopped()
    {
        Diverge();
        Assert.Null(FetchSlow());

        Slow.StopFollowing();
        await FinishDiskWorkAsync();

        Assert.Equal(1, Slow.Log.LogEndOffset);
    }

    private FollowedPartitions NewFetcher() =>
        new(new ReplicaFetchOptions { BrokerId = 1 }, FollowerPace.InStep, NullLogger.Instance) { OnDiskWorkDone = () => Interlocked.Increment(ref _wakeUps) };

    private void Diverge()
    {
        Answer(new() { Records = PartitionFixture.Batch("a") });
        Answer(new() { DivergingEpoch = new() { Epoch = 0, EndOffset = 0 } });
    }

    private void Answer(FetchResponse.PartitionData data)
    {
        Assert.NotNull(_followed.NextRequest(nowMs: 0));
        _followed.OnAnswer(new FetchResponse { Responses = [new() { TopicId = Id(1), Partitions = [data] }] }, nowMs: 0);
    }

    /// <summary>The slow partition's entry in the next request, which must include the other partition.</summary>
    private FetchRequest.FetchPartition? FetchSlow()
    {
        FetchRequest request = _followed.NextRequest(nowMs: 0)!;
        _followed.OnAnswer(new FetchResponse(), nowMs: 0);
        Assert.Contains(request.Topics, topic => topic.TopicId == Id(2));
        return request.Topics.Find(topic => topic.TopicId == Id(1))?.Partitions[0];
    }

    private async Task FinishDiskWorkAsync()
    {
        int before = Volatile.Read(ref _wakeUps);
        while (_diskWork.TryDequeue(out Action? work))
        {
            work();
        }

        await Eventually.True(() => Volatile.Read(ref _wakeUps) > before);
    }
}
