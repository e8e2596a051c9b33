using Compat.Wire;

namespace Compat.Simulation.Clients;

/// <summary>A member of a group of the classic protocol: it joins, works on what it is assigned, leaves or crashes, and comes again.</summary>
internal sealed class GroupMember
{
    /// <summary>How many there are.</summary>
    public const int Members = 3;

    private readonly SimulationContext _context;
    private readonly SharedWork _work;
    private readonly int _number;
    private readonly ClusterClient _client;
    private readonly GroupClient _group;
    private readonly Membership _membership;
    private readonly Dictionary<int, long> _next = [];

    public GroupMember(SimulationContext context, SharedWork work, int number)
    {
        (_context, _work, _number) = (context, work, number);
        _client = new ClusterClient(context, number, $"member {number}");
        _group = new GroupClient(_client, SharedWork.Group);
        _membership = new Membership(_group, SimulationContext.Partitions);
    }

    public async Task RunAsync()
    {
        await _client.FindLeaderAsync(SimulationContext.Topic, 0);
        while (!_work.IsOver)
        {
            if (_membership.Generation < 0)
            {
                await JoinAsync();
            }
            else
            {
                await WorkAsync();
            }

            await _client.PauseAsync(10, 500);
        }
    }

    private async Task JoinAsync()
    {
        (ErrorCode error, byte[] partitions) = await _membership.JoinAsync();
        if (error != ErrorCode.None)
        {
            Judge(error);
            return;
        }

        _next.Clear();
        _work.Begin(_number, _membership.MemberId, _membership.Generation, partitions);
        Array.ForEach(partitions, partition => _next[partition] = -1);
    }

    private async Task WorkAsync()
    {
        switch (_context.IsEnding ? 2 : _client.Random.Next(40))
        {
            case 0:
                await _membership.LeaveAsync();
                await RestAsync();
                break;
            case 1:
                await RestAsync();
                break;
            case < 20:
                Judge(await _membership.HeartbeatAsync(() => _work.Confirm(_number)));
                break;
            default:
                await CommitAsync();
                break;
        }
    }

    private async Task CommitAsync()
    {
        foreach ((int partition, long next) in _next.ToArray())
        {
            // Nobody commits for a member that it is no longer: without an id and a generation it would be taken for one without a group.
            if (_membership.Generation < 0)
            {
                return;
            }

            if (next >= 0)
            {
                _next[partition] = next + 1;
                bool mayLoseGroup = CommittedOffset.MayLoseGroup(_context.Plan, _work.Offsets);
                ErrorCode error = await _work.Offsets[partition].CommitAsync(_group, next, _membership.MemberId, _membership.Generation);
                Judge(error == ErrorCode.GroupIdNotFound && mayLoseGroup ? ErrorCode.UnknownMemberId : error);
            }
            else if (await _work.Offsets[partition].FetchAsync(_group) is { } committed)
            {
                _next[partition] = committed + 1;
            }
        }
    }

    /// <summary>The process ends, and another begins after a while.</summary>
    private Task RestAsync()
    {
        Rejoin(isMember: false);
        return _client.PauseAsync(0, 3_000);
    }

    private void Judge(ErrorCode error)
    {
        if (error is ErrorCode.UnknownMemberId or ErrorCode.IllegalGeneration or ErrorCode.RebalanceInProgress)
        {
            Rejoin(isMember: error != ErrorCode.UnknownMemberId);
        }
        else if (!IsTransient(error))
        {
            throw new Time.SimulationException($"member {_number}, {_membership.MemberId} in generation {_membership.Generation}, was answered {error}");
        }
    }

    private void Rejoin(bool isMember)
    {
        _membership.Lose(isMember);
        _work.End(_number);
    }

    private static bool IsTransient(ErrorCode error) => error is ErrorCode.None or ErrorCode.MemberIdRequired or ErrorCode.NetworkException
        or ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress or ErrorCode.RequestTimedOut;
}
