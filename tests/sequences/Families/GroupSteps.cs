namespace Compat.Sequences.Tests;

/// <summary>One group, its members of either protocol, and its offsets.</summary>
internal sealed partial class GroupSteps(ClientContext context) : SequenceClient(context)
{
    /// <summary>A timeout that no run reaches.</summary>
    public const int ForeverMs = 1_500_000;

    private const int LeaveEpoch = -1;
    private const int StaticLeaveEpoch = -2;

    private readonly SortedDictionary<string, SequenceMember> _members = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _namesById = [];
    private int _starts;

    /// <summary>A new process replaces the member's former one, which leaves unless the new one takes over its instance id.</summary>
    [Step("start")]
    public async Task<object?> StartAsync(string member, bool classic, string topics, string? instance, int version, string[] assignors)
    {
        SequenceMember? former = _members.GetValueOrDefault(member);
        if (former is { Awaits: not null, Id: "", Instance: null })
        {
            // It could not leave, and would block the group until its session ends.
            return null;
        }

        bool takesOver = instance is not null && former?.Instance == instance;
        object? answer = takesOver && former!.IsClassic ? null : await LeaveAsync(member, returns: takesOver);
        Disconnect(member);
        _starts++;
        _members[member] = new()
        {
            Name = member,
            IsClassic = classic,
            Topics = takesOver ? former!.Topics : topics,
            Instance = instance,
            JoinVersion = instance is null ? version : Math.Max(version, 5),
            Assignors = assignors,
        };
        if (!classic)
        {
            _members[member].Id = $"{member}{_starts}";
            _namesById[_members[member].Id] = member;
        }

        return answer;
    }

    /// <summary>The member's next request. Its response can be lost, and a busy member only sends a heartbeat.</summary>
    [Step("advance")]
    public async Task<object?> AdvanceAsync(string member, bool lost = false, bool busy = false)
    {
        if (_members.GetValueOrDefault(member) is not { Awaits: null } state)
        {
            return null;
        }

        return await WithResponsesAsync(state.IsClassic ? await AdvanceClassicAsync(state, lost, busy) : await HeartbeatAsync(state, lost, busy));
    }

    [Step("subscribe")]
    public void Subscribe(string member, string topics)
    {
        if (_members.GetValueOrDefault(member) is { Awaits: null } state)
        {
            state.Topics = topics;
            state.Joined = null;
        }
    }

    [Step("leave")]
    public async Task<object?> LeaveAsync(string member, bool returns)
    {
        SequenceMember? state = _members.GetValueOrDefault(member);
        if (state is null or { Id: "" } or { IsClassic: false, HasSentHeartbeat: false })
        {
            return null;
        }

        int epoch = returns && state.Instance is not null ? StaticLeaveEpoch : LeaveEpoch;
        string[] errors = state.IsClassic ? await LeaveClassicAsync(state) : (await AskAsync(NewHeartbeat(state, epoch), 1)).Errors();
        state.Reset();
        return await WithResponsesAsync(new() { ["errors"] = errors });
    }

    [Step("expel")]
    public async Task<object?> ExpelAsync(string instance)
    {
        var response = await AskAsync(new LeaveGroupRequest { GroupId = Group, Members = [new() { GroupInstanceId = instance }] }, 5);
        return await WithResponsesAsync(new() { ["errors"] = response.Errors() });
    }

    /// <summary>Without a member, an administrator commits.</summary>
    [Step("commit")]
    public async Task<object?> CommitAsync(string? member, string topic, int partition, long offset, int? metadata, int version, bool stale = false)
    {
        OffsetCommitRequest request = NewCommit(topic, partition, offset, TextOfLength(metadata));
        if (member is null)
        {
            return (await AskAsync(request, version)).FirstError();
        }

        if (_members.GetValueOrDefault(member) is not { Epoch: not 0 } state)
        {
            return null;
        }

        request.MemberId = state.Id;
        request.GroupInstanceId = state.Instance;
        request.GenerationIdOrMemberEpoch = state.EpochToSend(stale);
        int lowestVersion = state switch
        {
            { IsClassic: false } => 9,
            { Instance: not null } => 7,
            _ => 2,
        };
        return (await AskAsync(request, Math.Max(version, lowestVersion))).FirstError();
    }

    [Step("commit_in_transaction")]
    public async Task<object?> CommitInTransactionAsync(string member, string topic, int partition, long offset, int? metadata, int version, bool stale)
    {
        if (_members.GetValueOrDefault(member) is not { Epoch: not 0 } state)
        {
            return null;
        }

        ProducerSession session = await StartWriterAsync("w");
        session.IsInTransaction = true;
        TxnOffsetCommitRequest request = NewCommit(session, topic, partition, offset, TextOfLength(metadata));
        request.MemberId = state.Id;
        request.GroupInstanceId = state.Instance;
        request.GenerationIdOrMemberEpoch = state.EpochToSend(stale);
        var response = await AskAsync(request, version);
        await FinishAsync("w", commit: response.Errors() is []);
        return response.FirstError();
    }

    [Step("resume", IsQuery = true)]
    public async Task<object?> ResumeAsync(string member, bool stale) => _members.GetValueOrDefault(member) is { Epoch: not 0, IsClassic: false } state
        ? await CommittedAsync(9, stable: true, named: true, state.Id, state.EpochToSend(stale))
        : null;

    [Step("describe", IsQuery = true)]
    public async Task<object?> DescribeAsync()
    {
        var listed = (await AskAsync(new ListGroupsRequest(), 5)).Groups.Where(each => each.GroupId == Group);
        var group = (await AskAsync(new ConsumerGroupDescribeRequest { GroupIds = [Group] }, 1)).Groups[0];
        if (group.ErrorCode == ErrorCode.None)
        {
            return Answer(group.ErrorCode, group.GroupState, group.Members.Select(member => (NameOf(member.InstanceId, member.MemberId), PartitionsOf(member))));
        }

        var classic = (await AskAsync(new DescribeGroupsRequest { Groups = [Group] }, 6)).Groups[0];
        var assignments = classic.Members.Select(member => (NameOf(member.GroupInstanceId, member.MemberId), ReadAssignment(member.MemberAssignment)));
        return Answer(classic.ErrorCode, classic.GroupState, assignments);

        string[] PartitionsOf(ConsumerGroupDescribeResponse.Member member) =>
            member.Assignment.TopicPartitions.SelectMany(topic => topic.Partitions, (topic, partition) => $"{TopicOf(topic.TopicName, topic.TopicId)}{partition}").Sorted();

        object Answer(ErrorCode error, string state, IEnumerable<(string Name, string[] Partitions)> members) => new
        {
            Error = error,
            Listed = listed.Select(each => new[] { each.GroupType, each.GroupState, each.ProtocolType }),
            State = state,
            Members = members.OrderBy(each => $"{each.Name} {string.Join(' ', each.Partitions)}", StringComparer.Ordinal).Select(each => new object[] { each.Name, each.Partitions }),
        };
    }

    public override async Task AfterRestartAsync()
    {
        await base.AfterRestartAsync();
        foreach (SequenceMember member in _members.Values)
        {
            member.Awaits = null;
            member.Told = null;
        }

        await CommittedAsync();
    }

    private static string? TextOfLength(int? length) => length is null ? null : new string('m', length.Value);

    private string NameOf(string? instance, string memberId) => instance ?? _namesById.GetValueOrDefault(memberId, "unknown");

    private List<string> SubscriptionOf(SequenceMember member) => [.. member.Topics.Select(topic => Prefix + topic)];

    private ConsumerGroupHeartbeatRequest NewHeartbeat(SequenceMember member, int epoch) =>
        new() { GroupId = Group, MemberId = member.Id, MemberEpoch = epoch, InstanceId = member.Instance };

    private ConsumerGroupHeartbeatRequest NewHeartbeatWithChanges(SequenceMember member)
    {
        ConsumerGroupHeartbeatRequest request = NewHeartbeat(member, member.Epoch);
        var told = member.Epoch == 0 ? null : member.Told;
        request.RebalanceTimeoutMs = told is null ? ForeverMs : -1;
        request.SubscribedTopicNames = told?.Topics == member.Topics ? null : SubscriptionOf(member);
        if (told is null || !told.Value.Owned.SequenceEqual(member.Owned))
        {
            request.TopicPartitions = [];
            foreach (var topic in member.Owned.GroupBy(each => each.Topic, each => each.Partition))
            {
                request.TopicPartitions.Add(new() { TopicId = topic.Key, Partitions = [.. topic] });
            }
        }

        return request;
    }

    private async Task<Dictionary<string, object>> HeartbeatAsync(SequenceMember member, bool lost, bool busy)
    {
        if (!busy)
        {
            member.Owned = member.Assigned;
        }

        string request = member.Epoch == 0 ? "first heartbeat" : "heartbeat";
        var response = await AskAsync(NewHeartbeatWithChanges(member), 1);
        member.HasSentHeartbeat = true;
        member.Told = lost ? null : (member.Topics, member.Owned);
        if (response.ErrorCode != ErrorCode.None)
        {
            member.Reset();
        }
        else if (!lost)
        {
            member.Enter(response.MemberEpoch);
            if (response.Assignment is { } assignment)
            {
                member.Assigned = [.. assignment.TopicPartitions.SelectMany(topic => topic.Partitions, (topic, partition) => (topic.TopicId, partition)).Order()];
            }
        }

        string[] assigned = member.Assigned.Select(each => $"{TopicOf("", each.Topic)}{each.Partition}").Sorted();
        return new() { ["request"] = request, ["error"] = response.ErrorCode, ["assigned"] = assigned };
    }
}
