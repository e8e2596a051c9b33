using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Classic;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Consumer.Model;

/// <summary>An eager consumer of the classic protocol, which may be in either kind of group.</summary>
internal sealed class ModelClassicMember(ConsumerModel model, string name) : IModelMember
{
    private readonly HashSet<string> _reading = [];
    private Reply<JoinGroupResponse>? _joining;
    private Reply<SyncGroupResponse>? _syncing;
    private int _generation = -1;
    private bool _mustJoin = true;

    public string Name => name;

    public string MemberId { get; private set; } = "";

    public int Epoch => _generation;

    public IReadOnlyCollection<string> Reading => _reading;

    public void Step()
    {
        if (_joining is not null)
        {
            if (_joining.Response is { } joined)
            {
                _joining = null;
                ReceiveJoin(joined);
            }
        }
        else if (_syncing is not null)
        {
            if (_syncing.Response is { } synced)
            {
                _syncing = null;
                ReceiveSync(synced);
            }
        }
        else if (_mustJoin)
        {
            SendJoin();
        }
        else
        {
            ErrorCode? error = model.Ask(GroupShard.HeartbeatDecision, new HeartbeatRequest { GroupId = ConsumerModel.Group, MemberId = MemberId, GenerationId = _generation })?.ErrorCode;
            if (error is { } told && told != ErrorCode.None)
            {
                React(told);
            }
        }
    }

    public void Leave()
    {
        _reading.Clear();
        model.Ask(GroupShard.LeaveDecision, new LeaveGroupRequest { GroupId = ConsumerModel.Group, Members = [new() { MemberId = MemberId }] });
    }

    public void CoordinatorLost()
    {
        if (_joining is { Response: null } || _syncing is { Response: null })
        {
            _joining = null;
            _syncing = null;
            _mustJoin = true;
        }
    }

    public override string ToString() => $"{name} in {_generation}, {(_mustJoin ? "must join" : _joining is not null ? "joining" : _syncing is not null ? "syncing" : "in")}";

    private void SendJoin()
    {
        _reading.Clear();
        _joining = model.Ask(GroupShard.JoinDecision, new GroupCall<JoinGroupRequest>(
            new JoinGroupRequest
            {
                GroupId = ConsumerModel.Group,
                MemberId = MemberId,
                ProtocolType = "consumer",
                SessionTimeoutMs = 15_000,
                RebalanceTimeoutMs = 20_000,
                Protocols = [new JoinGroupRequest.JoinGroupRequestProtocol { Name = "range", Metadata = Member.Subscription("t", "u") }],
            },
            new GroupRequestContext(9, name, "/127.0.0.1")));
        _mustJoin = _joining is null;
    }

    private void ReceiveJoin(JoinGroupResponse joined)
    {
        if (joined.ErrorCode == ErrorCode.MemberIdRequired)
        {
            MemberId = joined.MemberId;
            _mustJoin = true;
            return;
        }

        if (joined.ErrorCode != ErrorCode.None)
        {
            React(joined.ErrorCode);
            return;
        }

        MemberId = joined.MemberId;
        _generation = joined.GenerationId;
        model.Note($"{name} is in generation {_generation}{(joined.Leader == MemberId ? " and leads" : "")}");
        _syncing = model.Ask(GroupShard.SyncDecision, new SyncGroupRequest
        {
            GroupId = ConsumerModel.Group,
            MemberId = MemberId,
            GenerationId = _generation,
            Assignments = joined.Leader == MemberId ? Assign([.. joined.Members.Select(member => member.MemberId)]) : [],
        });
        _mustJoin = _syncing is null;
    }

    private void ReceiveSync(SyncGroupResponse synced)
    {
        if (synced.ErrorCode != ErrorCode.None)
        {
            React(synced.ErrorCode);
            return;
        }

        ConsumerProtocolAssignment? assigned = ConsumerProtocol.ReadAssignment(synced.Assignment);
        Assert.NotNull(assigned);
        foreach (string partition in assigned.AssignedPartitions.SelectMany(topic => topic.Partitions.Select(partition => $"{topic.Topic}-{partition}")))
        {
            _reading.Add(partition);
            ModelOffsets.Fetched(model, partition);
        }

        model.Note($"{name} reads {string.Join(' ', _reading.Order())}");
    }

    private List<SyncGroupRequest.SyncGroupRequestAssignment> Assign(string[] members)
    {
        (string Topic, int Partition)[] all = model.Partitions();
        return
        [
            .. members.Select((memberId, place) => new SyncGroupRequest.SyncGroupRequestAssignment
            {
                MemberId = memberId,
                Assignment = ConsumerProtocol.WriteAssignment(
                    1, [.. all.Where((_, index) => index % members.Length == place).GroupBy(each => each.Topic, each => each.Partition)
                    .Select(topic => new ConsumerProtocolAssignment.TopicPartition { Topic = topic.Key, Partitions = [.. topic] })]),
            }),
        ];
    }

    private void React(ErrorCode error)
    {
        model.Note($"{name} is told {error}");
        _mustJoin = true;
        switch (error)
        {
            case ErrorCode.RebalanceInProgress:
                break;
            case ErrorCode.UnknownMemberId:
                MemberId = "";
                _generation = -1;
                _reading.Clear();
                break;
            case ErrorCode.IllegalGeneration:
                _generation = -1;
                _reading.Clear();
                break;
            default:
                Assert.Fail($"{name} does not expect {error}.");
                break;
        }
    }
}
