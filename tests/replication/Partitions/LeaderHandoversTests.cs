using System.Collections.Concurrent;
using Compat.Client.Peers;
using Compat.Replication.Controller;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Partitions;

public sealed class LeaderHandoversTests : IControllerChannel
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);

    private readonly FakeTimeProvider _time = new();
    private readonly ConcurrentQueue<(int LeaderEpoch, DateTimeOffset Time)> _asked = new();
    private readonly LeaderHandovers _handovers;
    private ErrorCode _answer = ErrorCode.NewLeaderElected;

    public LeaderHandoversTests() => _handovers = new LeaderHandovers(1, () => 10, this, _time, NullLogger<LeaderHandovers>.Instance);

    [Fact]
    public async Task A_partition_that_comes_back_without_having_grown_stays_for_the_cooldown()
    {
        await RequestUntilAskedAsync(leaderEpoch: 0, logEndOffset: 5);
        await RequestUntilAskedAsync(leaderEpoch: 2, logEndOffset: 5);

        Assert.True(_asked.First(each => each.LeaderEpoch == 2).Time - _asked.First().Time >= LeaderHandovers.Cooldown);
    }

    [Fact]
    public async Task A_request_that_was_out_of_date_starts_no_cooldown()
    {
        _answer = ErrorCode.InvalidUpdateVersion;
        await RequestUntilAskedAsync(leaderEpoch: 0, logEndOffset: 5);

        // Requested once: during a cooldown it would be dropped.
        _handovers.Request(Handover(leaderEpoch: 2, logEndOffset: 5));
        await Eventually.True(() => _asked.Any(each => each.LeaderEpoch == 2), _time, Step);
    }

    ValueTask<PeerResult<TResponse>> IControllerChannel.SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation)
    {
        AlterPartitionRequest.PartitionData asked = ((AlterPartitionRequest)(object)request.Build(3)).Topics[0].Partitions[0];
        _asked.Enqueue((asked.LeaderEpoch, _time.GetUtcNow()));
        object response = new AlterPartitionResponse { Topics = [new() { TopicId = Id(1), Partitions = [new() { ErrorCode = _answer }] }] };
        return new(PeerResult<TResponse>.Of((TResponse)response, 3));
    }

    private static Handover Handover(int leaderEpoch, long logEndOffset) => new(new TopicPartition("t", 0), Id(1), leaderEpoch, 0, [2, 3], logEndOffset);

    private Task RequestUntilAskedAsync(int leaderEpoch, long logEndOffset) => Eventually.True(
        () =>
        {
            bool isAsked = _asked.Any(each => each.LeaderEpoch == leaderEpoch);
            if (!isAsked)
            {
                _handovers.Request(Handover(leaderEpoch, logEndOffset));
            }
            return isAsked;
        },
        _time,
        Step * 25);
}
