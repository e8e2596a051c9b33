using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Replication.Quorum;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Partitions;

public sealed class IsolationMonitorTests : IDisposable
{
    private const int SessionSeconds = 9;

    private readonly PartitionFixture _fixture = new();
    private readonly ListLogger<IsolationMonitor> _logger = new();
    private readonly IsolationMonitor _monitor;
    private QuorumContact _contact = new(Confirmations: 0, IsOnlyVoter: false, CanBeOutvoted: true, IsSuspended: false);

    public IsolationMonitorTests()
    {
        _fixture.Apply([Broker(1), Broker(2), .. TopicOf("replicated", Id(1), 1, 1, 2), .. TopicOf("single", Id(2), 1, 1)]);
        _monitor = new IsolationMonitor(() => _contact, _fixture.Registry, TimeSpan.FromSeconds(SessionSeconds), _fixture.Time, _logger);
        _monitor.Start();
    }

    private Partition Replicated => _fixture["replicated", 0];

    public void Dispose()
    {
        _monitor.Dispose();
        _fixture.Dispose();
    }

    [Fact]
    public async Task A_leader_without_quorum_and_followers_refuses_appends_after_a_session()
    {
        Elapse(SessionSeconds - 1);
        Assert.Equal(ErrorCode.None, Append(Replicated));
        Assert.False(_monitor.IsIsolated);
        ValueTask<ErrorCode> commit = Replicated.WaitUntilCommittedAsync(1, leaderEpoch: 0, TimeSpan.FromSeconds(30));

        Elapse(1);

        Assert.True(_monitor.IsIsolated);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Append(Replicated));
        Assert.Equal(ErrorCode.None, Append(_fixture["single", 0]));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, await commit.AsTask().WaitAsync(Eventually.Patience));
        Elapse(60);
        Assert.Equal(2, _logger.Lines.Count);
    }

    [Fact]
    public void A_leader_whose_follower_fetches_serves_without_a_controller()
    {
        Elapse(60, Fetch);

        Assert.True(_monitor.IsIsolated);
        Assert.Equal(ErrorCode.None, Append(Replicated));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_suspension_ends_when_the_quorum_or_a_follower_returns(bool isQuorum)
    {
        Elapse(SessionSeconds);
        Assert.True(_fixture.Registry.IsSuspended("replicated", 0));

        Elapse(1, isQuorum ? Confirm : Fetch);

        Assert.False(_fixture.Registry.IsSuspended("replicated", 0));
        Assert.Equal(ErrorCode.None, Append(Replicated));
        Assert.Equal(!isQuorum, _monitor.IsIsolated);
    }

    [Fact]
    public void A_new_leader_epoch_starts_without_a_suspension()
    {
        Elapse(SessionSeconds);

        _fixture.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Leader = 1 }, 2));

        Assert.Equal(ErrorCode.None, Append(Replicated));
    }

    [Fact]
    public void Pauses_and_clock_jumps_do_not_count_as_silence()
    {
        for (int jump = 0; jump < 2 * SessionSeconds; jump++)
        {
            _fixture.Time.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.False(_monitor.IsIsolated);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void One_of_at_most_two_voters_suspends_nothing(bool isOnlyVoter, bool isIsolated)
    {
        _contact = _contact with { IsOnlyVoter = isOnlyVoter, CanBeOutvoted = false };

        Elapse(60);

        Assert.Equal(isIsolated, _monitor.IsIsolated);
        Assert.Equal(ErrorCode.None, Append(Replicated));
    }

    private static ErrorCode Append(Partition partition) =>
        partition.AppendAsLeader(PartitionFixture.Batch("value"), requiredAcks: 1, AppendOrigin.Client).ErrorCode;

    private void Confirm() => _contact = _contact with { Confirmations = _contact.Confirmations + 1 };

    // The second fetch proves that the response to the first one arrived.
    private void Fetch()
    {
        var fetch = new FollowerFetch(ReplicaId: 2, ReplicaEpoch: 10, FetchOffset: 0, LogStartOffset: 0, Replicated.NowMs);
        Assert.Equal(ErrorCode.None, Replicated.OnFollowerFetch(fetch, 0));
        Assert.Equal(ErrorCode.None, Replicated.OnFollowerFetch(fetch, 0));
    }

    private void Elapse(int seconds, Action? everySecond = null)
    {
        for (int second = 0; second < seconds; second++)
        {
            everySecond?.Invoke();
            _fixture.Time.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
