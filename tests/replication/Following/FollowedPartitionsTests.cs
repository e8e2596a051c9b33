using System.Buffers.Binary;
using Compat.Log.Configuration;
using Compat.Replication.Following;
using Compat.Replication.Partitions;
using Compat.Replication.Tests.Partitions;
using Compat.Replication.Throttling;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using Microsoft.Extensions.Logging.Abstractions;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Following;

public sealed class FollowedPartitionsTests : IDisposable
{
    private readonly PartitionFixture _fixture = new();
    private readonly FollowedPartitions _followed = new(new ReplicaFetchOptions { BrokerId = 1 }, FollowerPace.InStep, NullLogger.Instance);

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public void A_leader_is_not_told_of_records_that_flush_messages_wants_on_the_device_before_they_are()
    {
        _fixture.Apply([Broker(1), Broker(2), .. TopicOf("t", Id(1), 1, 2, 1)]);
        Partition partition = _fixture["t", 0];
        partition.AppendAsFollower(0, new FetchResponse.PartitionData { Records = PartitionFixture.Batch("killed before the flush") });
        partition.Log.Config = partition.Log.Config with { FlushMessages = 1 };
        _followed.Set(partition, leaderEpoch: 0);

        Assert.Null(_followed.NextRequest(nowMs: 0));

        Eventually.Holds(() => partition.Log.RecoveryPoint == 1);
        FetchRequest? request = _followed.NextRequest(_followed.NextReadyMs!.Value);
        Assert.Equal(1, Assert.Single(Assert.Single(request!.Topics).Partitions).FetchOffset);
    }

    [Fact]
    public void A_partition_that_a_few_answers_bring_in_step_stays_with_the_others()
    {
        FollowedPartitions followed = Follow(FollowerPace.InStep);

        for (int answer = 1; answer < 10; answer++)
        {
            Assert.Empty(Answer(followed, leaderHighWatermark: answer + 1).Misplaced);
        }
        Assert.Empty(Answer(followed, leaderHighWatermark: 10).Misplaced);
        Assert.Empty(Answer(followed, leaderHighWatermark: 12).Misplaced);
    }

    [Fact]
    public void A_partition_that_has_missed_much_leaves_those_that_producers_wait_for()
    {
        FollowedPartitions followed = Follow(FollowerPace.InStep);

        for (int answer = 1; answer < 10; answer++)
        {
            Assert.Empty(Answer(followed, leaderHighWatermark: 1_000).Misplaced);
        }

        Assert.Equal(_fixture["t", 0], Assert.Single(Answer(followed, leaderHighWatermark: 1_000).Misplaced).Partition);
    }

    [Fact]
    public void A_partition_that_has_everything_committed_leaves_those_that_are_behind()
    {
        FollowedPartitions followed = Follow(FollowerPace.Behind);

        FetchOutcome first = Answer(followed, leaderHighWatermark: 2);
        FetchOutcome second = Answer(followed, leaderHighWatermark: 5);
        FetchOutcome third = Answer(followed, leaderHighWatermark: 3);

        Assert.Equal((1, 0), (first.Copied, first.Committed));
        Assert.Empty(first.Misplaced);
        Assert.Equal((1, 3), (second.Copied, second.Committed));
        Assert.Empty(second.Misplaced);
        Assert.Equal(_fixture["t", 0], Assert.Single(third.Misplaced).Partition);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(long.MaxValue)]
    public void A_throttled_partition_is_not_fetched_until_its_quota_allows_it(long flushMessages)
    {
        var quota = new ReplicationQuota(_fixture.Time, samples: 1, TimeSpan.FromSeconds(1)) { BytesPerSecond = 1 };
        FollowedPartitions followed = Follow(FollowerPace.InStep, new ReplicationThrottle(1, quota, quota));
        _fixture.Flushes.Intercept = flush => flush();
        _fixture["t", 0].Log.Config = LogConfig.Default with { FollowerThrottledReplicas = ThrottledReplicas.From(["*"]), FlushMessages = flushMessages };

        Answer(followed, leaderHighWatermark: 1_000);

        Assert.Null(followed.NextRequest(nowMs: 0));
        Assert.Null(followed.NextRequest(nowMs: 500));
        _fixture.Time.Advance(TimeSpan.FromSeconds(1));
        Assert.NotNull(followed.NextRequest(nowMs: 1_000));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void Uncommitted_records_whose_epoch_the_leader_has_deleted_do_not_count_as_written(int recordEpoch, bool restarts)
    {
        const long Producer = 9;
        const int LeaderEpoch = 1;
        _fixture.Flushes.Intercept = flush => flush();
        _fixture.Apply([Broker(1), Broker(2), Broker(3), .. TopicOf("t", Id(1), 1, 2, 3, 1), Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Leader = 3 }, 2)]);
        Partition partition = _fixture["t", 0];
        using var builder = new RecordBatchBuilder { ProducerId = Producer, ProducerEpoch = 0, BaseSequence = 0 };
        builder.Append(1, null, [1]);
        byte[] batch = builder.Build();
        RecordBatchPatch.SetPartitionLeaderEpoch(batch, recordEpoch);
        Assert.Equal(ErrorCode.None, partition.AppendAsFollower(LeaderEpoch, new FetchResponse.PartitionData { Records = batch, HighWatermark = 0, LogStartOffset = 0 }));
        _followed.Set(partition, LeaderEpoch);
        Assert.NotNull(_followed.NextRequest(nowMs: 0));

        var emptied = new FetchResponse.PartitionData { HighWatermark = 1, LogStartOffset = 1 };
        _followed.OnAnswer(new FetchResponse { SessionId = 7, Responses = [new() { TopicId = Id(1), Partitions = [emptied] }] }, nowMs: 0);
        foreach (FollowedPartition followed in _followed.OutOfRange)
        {
            _followed.OnOffsets(followed, ErrorCode.None, startOffset: 1, endOffset: 1, nowMs: 0, producers: []);
        }

        Assert.Equal((1, 1), (partition.Log.LogStartOffset, partition.Log.LogEndOffset));
        Assert.Equal(restarts, partition.Log.FindProducer(Producer) is null);
    }

    private FollowedPartitions Follow(FollowerPace pace, ReplicationThrottle? throttle = null)
    {
        _fixture.Apply([Broker(1), Broker(2), .. TopicOf("t", Id(1), 1, 2, 1)]);
        var followed = new FollowedPartitions(new ReplicaFetchOptions { BrokerId = 1, Throttle = throttle }, pace, NullLogger.Instance);
        followed.Set(_fixture["t", 0], leaderEpoch: 0);
        return followed;
    }

    /// <summary>Asks, and answers with one record.</summary>
    private FetchOutcome Answer(FollowedPartitions followed, long leaderHighWatermark)
    {
        Assert.NotNull(followed.NextRequest(nowMs: 0));
        byte[] batch = PartitionFixture.Batch("value");
        BinaryPrimitives.WriteInt64BigEndian(batch, _fixture["t", 0].Log.LogEndOffset);
        return followed.OnAnswer(
            new FetchResponse
            {
                SessionId = 7,
                Responses =
                [
                    new() { TopicId = Id(1), Partitions = [new() { HighWatermark = leaderHighWatermark, Records = batch }] },
                ],
            },
            nowMs: 0);
    }
}
