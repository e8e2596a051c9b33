using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Clients;

/// <summary>A member of a group whose partitions the broker assigns (KIP-848): it joins, works on what it is given, leaves or crashes, and comes again.</summary>
internal sealed class AssignedMember
{
    /// <summary>How many there are.</summary>
    public const int Members = 3;

    /// <summary>How long the coordinator waits for a member that is silent.</summary>
    public const int TimeoutMs = 6_000;

    // How long for one that does not give a partition up. It has to hear of that first, which a fault may delay by more than a session.
    private const int RebalanceTimeoutMs = 10 * TimeoutMs;

    private const int Leaving = -1;

    private readonly SimulationContext _context;
    private readonly AssignedWork _work;
    private readonly ClusterClient _client;
    private readonly GroupClient _group;
    private readonly string _name;
    private readonly Dictionary<int, long> _next = [];
    private readonly Dictionary<int, long> _lost = [];
    private int _life;
    private int _epoch;
    private bool _tellsAll = true;

    public AssignedMember(SimulationContext context, AssignedWork work, int number)
    {
        (_context, _work, _name) = (context, work, $"assigned member {number}");
        _client = new ClusterClient(context, number, _name);
        _group = new GroupClient(_client, AssignedWork.Group);
    }

    /// <summary>Until when the coordinator cannot have given this member up: it has answered what was sent a timeout before.</summary>
    public TimeSpan IsMemberUntil { get; private set; }

    private string MemberId => $"{_name}.{_life}";

    public async Task RunAsync()
    {
        await _client.FindLeaderAsync(SimulationContext.Topic, 0);
        while (!_work.IsOver)
        {
            switch (_context.IsEnding || _epoch == 0 ? 2 : _client.Random.Next(40))
            {
                case 0:
                    // As consumers do: others may have its partitions before it is answered.
                    Rejoin();
                    await HeartbeatAsync(Leaving);
                    await RestAsync();
                    break;
                case 1:
                    await RestAsync();
                    break;
                case < 20:
                    await HeartbeatAsync(_epoch);
                    break;
                default:
                    await CommitAsync();
                    break;
            }

            await _client.PauseAsync(10, 500);
        }
    }

    public override string ToString() => $"{MemberId} in epoch {_epoch}";

    /// <summary>The process ends, and another begins after a while.</summary>
    private Task RestAsync()
    {
        Rejoin();
        _life++;
        return _client.PauseAsync(0, 3_000);
    }

    private async Task HeartbeatAsync(int epoch)
    {
        TimeSpan sent = _context.Timeline.Elapsed;
        bool mayReachDeposed = HasDeposedCoordinator();
        bool tellsAll = _tellsAll && epoch != Leaving;
        var request = new ConsumerGroupHeartbeatRequest
        {
            GroupId = AssignedWork.Group,
            MemberId = MemberId,
            MemberEpoch = epoch,
            RebalanceTimeoutMs = tellsAll ? RebalanceTimeoutMs : -1,
            SubscribedTopicNames = tellsAll ? [SimulationContext.Topic] : null,
            TopicPartitions = !tellsAll ? null : _next.Count == 0 ? [] :
            [
                new ConsumerGroupHeartbeatRequest.TopicPartitionsData
                {
                    TopicId = _client.TopicId(SimulationContext.Topic), Partitions = [.. _next.Keys],
                },
            ],
        };

        // Until it is answered the coordinator may not have heard it.
        _tellsAll = true;
        ErrorCode error = await _group.AskAsync(ClusterClient.Request(1, request), response => response.ErrorCode, response =>
        {
            if (epoch != Leaving)
            {
                Follow(response, sent, mayReachDeposed);
            }
        });
        Judge(error);
    }

    private void Follow(ConsumerGroupHeartbeatResponse response, TimeSpan sent, bool mayReachDeposed)
    {
        (_epoch, _tellsAll) = (response.MemberEpoch, false);
        if (!mayReachDeposed && !HasUnderReplicatedCoordinator())
        {
            IsMemberUntil = sent + TimeSpan.FromMilliseconds(TimeoutMs);
        }

        int[]? assigned = response.Assignment?.TopicPartitions.SelectMany(topic => topic.Partitions).ToArray();

        // A coordinator that has loaded a member repeats its assignment until the next rebalance. Real clients ignore an unchanged one.
        if (assigned is null || _next.Keys.ToHashSet().SetEquals(assigned))
        {
            _work.Confirm(this, _epoch);
            return;
        }

        foreach (int partition in _next.Keys.Except(assigned).ToArray())
        {
            GiveUp(partition);
            _tellsAll = true;
        }

        foreach (int partition in assigned.Except(_next.Keys))
        {
            _work.Take(this, partition);
            _next[partition] = -1;
            _tellsAll = true;
        }
    }

    // Below min.insync.replicas a coordinator still answers heartbeats, but its answer does not extend the session for certain. An earlier
    // leader stays eligible, and may return with a log in which it has already removed the member.
    private bool HasUnderReplicatedCoordinator() => _context.Brokers.SelectMany(broker => broker.Ready?.Parts.Partitions.All ?? [])
        .Any(partition => partition is { TopicPartition.Topic: TopicName.ConsumerOffsets, IsLeader: true, HasEnoughInSync: false });

    // As in Kafka, a coordinator that was paused answers the waiting heartbeats before it learns of its successor.
    private bool HasDeposedCoordinator()
    {
        Partition[] replicas = [.. _context.Brokers.SelectMany(broker => broker.Ready?.Parts.Partitions.All ?? [])
            .Where(partition => partition.TopicPartition.Topic == TopicName.ConsumerOffsets)];
        return replicas.Any(leader => leader.IsLeader && replicas.Any(other => other.TopicPartition == leader.TopicPartition && other.LeaderEpoch > leader.LeaderEpoch));
    }

    // A broker looks a commit's topic up in its own metadata, which may be older than the client's.
    private bool HasBrokerWithoutTopic() =>
        _context.Brokers.Exists(broker => broker.Ready?.Parts.Image is { } image && !image.Topics.ByName.ContainsKey(SimulationContext.Topic));

    private void GiveUp(int partition)
    {
        if (_context.Mutant == Mutant.LateCommits)
        {
            _lost[partition] = _next[partition];
        }

        _next.Remove(partition);
        if (_context.Mutant != Mutant.EarlyRelease)
        {
            _work.Give(this, partition);
        }
    }

    private async Task CommitAsync()
    {
        foreach ((int partition, long next) in _next.ToArray())
        {
            // It may have lost its place meanwhile. Without a member's epoch it would be taken for one without a group.
            if (_epoch == 0 || !_next.ContainsKey(partition))
            {
                continue;
            }

            if (next >= 0)
            {
                _next[partition] = next + 1;
                bool mayLoseGroup = CommittedOffset.MayLoseGroup(_context.Plan, _work.Offsets);
                bool mayReachUninformed = HasBrokerWithoutTopic();
                ErrorCode error = await _work.Offsets[partition].CommitAsync(_group, next, MemberId, _epoch);
                if (error == ErrorCode.UnknownTopicId && mayReachUninformed)
                {
                    continue;
                }

                Judge(error == ErrorCode.GroupIdNotFound && mayLoseGroup ? ErrorCode.UnknownMemberId : error);
            }
            else if (await _work.Offsets[partition].FetchAsync(_group) is { } committed)
            {
                _next[partition] = committed + 1;
            }
        }

        foreach ((int partition, long next) in _lost.Where(lost => _epoch > 0 && lost.Value >= 0).ToArray())
        {
            _lost[partition] = next + 1;
            await _work.Offsets[partition].CommitAsync(_group, next, MemberId, _epoch);
        }
    }

    private void Judge(ErrorCode error)
    {
        if (error is ErrorCode.UnknownMemberId or ErrorCode.FencedMemberEpoch)
        {
            Rejoin();
        }
        else if (!IsTransient(error))
        {
            throw new Time.SimulationException($"{this} was answered {error}");
        }
    }

    private void Rejoin()
    {
        (_epoch, _tellsAll) = (0, true);
        IsMemberUntil = TimeSpan.Zero;
        foreach (int partition in _next.Keys)
        {
            _work.Give(this, partition);
        }

        _next.Clear();
    }

    // The epoch of a commit is stale when the next heartbeat tells a newer one.
    private static bool IsTransient(ErrorCode error) => error is ErrorCode.None or ErrorCode.StaleMemberEpoch or ErrorCode.NetworkException
        or ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress or ErrorCode.RequestTimedOut;
}
