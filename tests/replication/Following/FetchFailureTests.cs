using Compat.Replication.Following;
using Compat.Replication.Partitions;
using Compat.Replication.Tests.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Following;

/// <summary>A follower with a fetch session and one uncommitted record, whose leader or disk fails.</summary>
public sealed class FetchFailureTests : IDisposable
{
    private const int SessionId = 7;

    private readonly PartitionFixture _fixture = new();
    private readonly ListLogger _errors = new(LogLevel.Error);
    private readonly ReplicaFetchOptions _options = new() { BrokerId = 1 };
    private readonly FollowedPartitions _followed;
    private readonly Partition _partition;
    private long _nowMs;

    public FetchFailureTests()
    {
        _fixture.Flushes.Intercept = work => work();
        _fixture.Apply([Broker(1), Broker(2), .. TopicOf("t", Id(1), 1, 2, 1)]);
        _partition = _fixture["t", 0];
        _followed = new FollowedPartitions(_options, FollowerPace.InStep, _errors);
        _followed.Set(_partition, leaderEpoch: 0);
        Fetch(new() { Records = PartitionFixture.BatchAt(0) });
    }

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData(ErrorCode.None, 0)]
    [InlineData(ErrorCode.FetchSessionIdNotFound, 0)]
    [InlineData(ErrorCode.InvalidFetchSessionEpoch, SessionId)]
    public void A_lost_session_is_replaced_by_a_full_fetch_from_the_same_offset(ErrorCode error, int sessionToClose)
    {
        NextRequest();
        FetchResponse.PartitionData data = new() { Records = PartitionFixture.BatchAt(1) };

        _followed.OnAnswer(new FetchResponse { ErrorCode = error, Responses = [new() { TopicId = Id(1), Partitions = [data] }] }, _nowMs);

        FetchRequest request = NextRequest();
        Assert.Equal((sessionToClose, 0, 1), (request.SessionId, request.SessionEpoch, PositionIn(request).FetchOffset));
    }

    [Fact]
    public void A_corrupt_response_commits_nothing_and_is_fetched_again_in_a_new_session()
    {
        byte[] corrupt = PartitionFixture.BatchAt(1);
        corrupt[^1] ^= 1;

        Fetch(new() { Records = corrupt, HighWatermark = 2 });

        Assert.Equal(0, _partition.HighWatermark);
        Assert.Null(_followed.NextRequest(_nowMs));
        FetchRequest request = NextRequest();
        Assert.Equal((0, 1), (request.SessionEpoch, PositionIn(request).FetchOffset));
    }

    [Fact]
    public void A_failed_offset_lookup_truncates_nothing()
    {
        Fetch(new() { ErrorCode = ErrorCode.OffsetOutOfRange });

        _followed.OnOffsets(Assert.Single(_followed.OutOfRange), ErrorCode.NotLeaderOrFollower, startOffset: -1, endOffset: 0, _nowMs);

        Assert.Equal(1, PositionIn(NextRequest()).FetchOffset);
    }

    [Fact]
    public void An_offset_lookup_truncates_no_partition_that_has_left_the_fetcher()
    {
        Fetch(new() { ErrorCode = ErrorCode.OffsetOutOfRange });
        FollowedPartition outOfRange = Assert.Single(_followed.OutOfRange);
        _followed.Remove(_partition);

        _followed.OnOffsets(outOfRange, ErrorCode.None, startOffset: 0, endOffset: 0, _nowMs);

        Assert.Equal(1, _partition.Log.LogEndOffset);
    }

    [Fact]
    public void A_failed_truncation_is_logged_and_ends_the_fetches()
    {
        _fixture.Disk.Fault = (_, _) => new IOException("EIO");

        Fetch(new() { DivergingEpoch = new() { Epoch = 0, EndOffset = 0 } });

        Assert.Null(_followed.NextRequest(_nowMs));
        Assert.Equal(0, _followed.Count);
        Assert.Single(_errors.Lines, line => line.Contains("Replicating t-0 failed", StringComparison.Ordinal));
    }

    [Fact]
    public void A_deletion_is_not_confirmed_until_its_checkpoint_succeeds()
    {
        _partition.Log.Flush();
        _fixture.FillDisk();
        Fetch(new() { HighWatermark = 1, LogStartOffset = 1 });

        // One request starts the checkpoint, and the next one applies its result.
        Assert.Empty(NextRequest().Topics);
        Assert.Empty(NextRequest().Topics);
        _fixture.Disk.Heal();
        NextRequest();

        Assert.Equal(1, PositionIn(NextRequest()).LogStartOffset);
        Assert.Empty(NextRequest().Topics);
    }

    [Fact]
    public void An_offset_lookup_that_changes_nothing_is_followed_by_a_backoff()
    {
        Fetch(new() { ErrorCode = ErrorCode.OffsetOutOfRange });

        _followed.OnOffsets(Assert.Single(_followed.OutOfRange), ErrorCode.None, startOffset: 0, endOffset: 1, _nowMs);

        Assert.Null(_followed.NextRequest(_nowMs));
        Assert.Equal(1, PositionIn(NextRequest()).FetchOffset);
    }

    private static FetchRequest.FetchPartition PositionIn(FetchRequest request) => Assert.Single(Assert.Single(request.Topics).Partitions);

    /// <summary>The request after all backoffs have ended.</summary>
    private FetchRequest NextRequest()
    {
        _nowMs += _options.BackoffMs;
        return Assert.IsType<FetchRequest>(_followed.NextRequest(_nowMs));
    }

    private void Fetch(FetchResponse.PartitionData data)
    {
        NextRequest();
        _followed.OnAnswer(new FetchResponse { SessionId = SessionId, Responses = [new() { TopicId = Id(1), Partitions = [data] }] }, _nowMs);
    }
}
