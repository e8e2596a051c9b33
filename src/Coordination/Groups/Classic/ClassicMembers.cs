using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Classic;

/// <summary>
/// The membership of a classic group: members, instance ids, the leader and the protocols that members support. A pending member has an id and has not joined
/// with it yet. This class knows nothing of generations and states.
/// </summary>
/// <param name="expire">Called with the id of a member or pending member whose session has expired.</param>
internal sealed class ClassicMembers(Action<string, Turn> expire)
{
    /// <summary>The limit of pending members; one more is refused as if the group were full.</summary>
    public const int MaxPending = 100_000;

    // A member may send a timeout of 0, and the group waits repeatedly for an absent static member.
    private const int MinRebalanceTimeoutMs = 100;

    private readonly Dictionary<string, ClassicMember> _members = [];
    private readonly Dictionary<string, ClassicMember> _static = [];
    private readonly Dictionary<string, ShardTimer> _pending = [];
    private readonly Dictionary<string, int> _supporters = [];

    public IReadOnlyCollection<ClassicMember> All => _members.Values;

    public int Count => _members.Count;

    public int PendingCount => _pending.Count;

    /// <summary>The id of the member that computes the assignment.</summary>
    public string? Leader { get; private set; }

    public bool HaveAllJoined => _pending.Count == 0 && All.All(member => member.AwaitingJoin is not null);

    /// <summary>The longest rebalance timeout of a member.</summary>
    public int RebalanceTimeoutMs => Count == 0 ? 0 : Math.Max(MinRebalanceTimeoutMs, All.Max(member => member.RebalanceTimeoutMs));

    public ClassicMember this[string memberId] => _members[memberId];

    public ClassicMember? Find(string memberId) => _members.GetValueOrDefault(memberId);

    public ClassicMember? FindStatic(string? instanceId) => instanceId is null ? null : _static.GetValueOrDefault(instanceId);

    public bool IsPending(string memberId) => _pending.ContainsKey(memberId);

    /// <summary>Whether a request's member id, and its instance id if it has one, are those of a member.</summary>
    public ErrorCode Validate(string memberId, string? instanceId) => (instanceId is null ? Find(memberId) : FindStatic(instanceId)) switch
    {
        null => ErrorCode.UnknownMemberId,
        var member when member.MemberId != memberId => ErrorCode.FencedInstanceId,
        _ => _members.ContainsKey(memberId) ? ErrorCode.None : ErrorCode.UnknownMemberId,
    };

    /// <summary>Whether all members support a protocol.</summary>
    public bool AllSupport(string protocol) => _supporters.GetValueOrDefault(protocol) == Count;

    /// <summary>The protocol with the most votes, and the earliest among equals. Each member votes for its first protocol that all support.</summary>
    public string? SelectProtocol() => All
        .Select(member => member.Protocols.All.Find(protocol => AllSupport(protocol.Name))?.Name)
        .OfType<string>()
        .GroupBy(name => name)
        .MaxBy(votes => votes.Count())?.Key;

    /// <summary>Reserves an id until the client joins with it or its session timeout passes.</summary>
    public void AddPending(string memberId, int sessionTimeoutMs, Turn turn) => turn.Set(_pending[memberId] = NewSession(memberId), sessionTimeoutMs);

    /// <summary>Adds a member that joins for the first time.</summary>
    public ClassicMember Add(string memberId, GroupCall<JoinGroupRequest> call, Turn turn)
    {
        RemovePending(memberId, turn);
        ClassicMember member = Add(memberId, call.Request.GroupInstanceId, call.Context.ClientId, call.Context.ClientHost);
        member.IsNew = true;
        member.JoinedMs = turn.NowMs;
        Update(member, call.Request);
        return member;
    }

    /// <summary>Takes a member's protocols and timeouts from its JoinGroup.</summary>
    public void Update(ClassicMember member, JoinGroupRequest request)
    {
        SetProtocols(member, request.Protocols);
        member.RebalanceTimeoutMs = request.RebalanceTimeoutMs;
        member.SessionTimeoutMs = request.SessionTimeoutMs;
    }

    /// <summary>Gives a returning static member a new id with its old assignment and role. A client that still uses the old id is fenced.</summary>
    public ClassicMember Replace(ClassicMember old, string memberId, JoinGroupRequest request, Turn turn)
    {
        Leader = Leader == old.MemberId ? memberId : Leader;
        old.Dismiss(ErrorCode.FencedInstanceId, turn);
        Remove(old);
        ClassicMember member = Add(memberId, old.GroupInstanceId, old.ClientId, old.ClientHost);
        member.Assignment = old.Assignment;
        member.JoinedMs = turn.NowMs;
        Update(member, request);
        return member;
    }

    /// <summary>Removes a member or a pending member, if the id is known.</summary>
    public void Remove(string memberId, Turn turn)
    {
        RemovePending(memberId, turn);
        if (Find(memberId) is { } member)
        {
            turn.Cancel(member.Session);
            Remove(member);
        }

        Leader = Leader == memberId ? _members.Keys.FirstOrDefault() : Leader;
    }

    /// <summary>Fails all waiting requests and ends all sessions.</summary>
    public void DismissAll(ErrorCode error, Turn turn)
    {
        foreach (ClassicMember member in All)
        {
            member.Dismiss(error, turn);
        }

        foreach (ShardTimer session in _pending.Values)
        {
            turn.Cancel(session);
        }
    }

    /// <summary>Makes sure that the leader is a member that has rejoined; false if none has.</summary>
    public bool TryElectLeader()
    {
        ClassicMember? joined = Find(Leader ?? "") is { AwaitingJoin: not null } leader ? leader : All.FirstOrDefault(member => member.AwaitingJoin is not null);
        Leader = joined?.MemberId ?? Leader;
        return joined is not null;
    }

    /// <summary>Applies a record. Known members keep their unlogged state: their other protocols and their waiting requests.</summary>
    public void Apply(GroupMetadataValue logged)
    {
        Leader = logged.Leader;
        foreach (string left in _members.Keys.Except(logged.Members.Select(member => member.MemberId)).ToArray())
        {
            Remove(_members[left]);
        }

        foreach (GroupMetadataValue.MemberMetadata each in logged.Members)
        {
            ClassicMember member = Find(each.MemberId) ?? Add(each.MemberId, each.GroupInstanceId, each.ClientId, each.ClientHost);
            if (!member.Protocols.Has(logged.Protocol, each.Subscription.Span))
            {
                SetProtocols(member, [new() { Name = logged.Protocol ?? "", Metadata = each.Subscription }]);
            }

            member.Assignment = each.Assignment.ToArray();
            member.SessionTimeoutMs = each.SessionTimeout;
            member.RebalanceTimeoutMs = each.RebalanceTimeout < 0 ? each.SessionTimeout : each.RebalanceTimeout;
        }
    }

    private CallbackTimer NewSession(string memberId) => new(turn => expire(memberId, turn));

    private ClassicMember Add(string memberId, string? instanceId, string clientId, string clientHost)
    {
        var member = new ClassicMember(memberId, instanceId, clientId, clientHost, NewSession(memberId));
        Leader ??= memberId;
        _members.Add(memberId, member);
        if (instanceId is not null)
        {
            _static[instanceId] = member;
        }

        return member;
    }

    private void Remove(ClassicMember member)
    {
        _members.Remove(member.MemberId);
        SetProtocols(member, []);
        if (member.GroupInstanceId is { } instanceId)
        {
            _static.Remove(instanceId);
        }
    }

    private void RemovePending(string memberId, Turn turn)
    {
        if (_pending.Remove(memberId, out ShardTimer? session))
        {
            turn.Cancel(session);
        }
    }

    private void SetProtocols(ClassicMember member, List<JoinGroupRequest.JoinGroupRequestProtocol> offered)
    {
        foreach (string name in member.Protocols.All.Select(protocol => protocol.Name))
        {
            if (--_supporters[name] == 0)
            {
                _supporters.Remove(name);
            }
        }

        member.Protocols = new MemberProtocols(offered);
        member.Protocols.All.ForEach(protocol => _supporters[protocol.Name] = _supporters.GetValueOrDefault(protocol.Name) + 1);
    }
}
