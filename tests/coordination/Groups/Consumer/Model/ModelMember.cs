using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Common;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Consumer.Model;

/// <summary>
/// A consumer as Java's is: it brings an assignment to its end before it looks at the next one, heartbeats meanwhile, and says everything again after an
/// error.
/// </summary>
internal sealed class ModelMember(ConsumerModel model, string name) : IModelMember
{
    private const int RebalanceTimeoutMs = 20_000;

    private readonly string? _instanceId = model.Random.Next(4) == 0 ? $"i-{name}" : null;
    private readonly HashSet<string> _reading = [];
    private string[] _told = [];
    private string[]? _taking;
    private int _delay;
    private int _epoch;
    private bool _saysAll = true;

    public string Name => name;

    public string MemberId => name;

    public int Epoch => _epoch;

    public IReadOnlyCollection<string> Reading => _reading;

    public void Step()
    {
        if (_taking is null && !_reading.SetEquals(_told))
        {
            _taking = _told;
            _delay = model.Random.Next(4);
        }

        if (_taking is null || _delay-- > 0)
        {
            if (_reading.Count > 0 && model.Random.Next(4) == 0)
            {
                Commit();
            }

            Heartbeat(isNews: false);
            return;
        }

        _reading.IntersectWith(_taking);
        foreach (string partition in _taking.Where(_reading.Add))
        {
            Fetch(partition);
        }

        model.Note($"{name} reads {string.Join(' ', _reading.Order())}");
        _taking = null;
        Heartbeat(isNews: true);
    }

    public void Leave()
    {
        _reading.Clear();
        Ask(new ConsumerGroupHeartbeatRequest { MemberEpoch = -1, RebalanceTimeoutMs = -1 });
    }

    public void CoordinatorLost()
    {
        // Only a request that is under way notices.
    }

    public override string ToString() => $"{name} in {_epoch} told {string.Join(' ', _told)}";

    private void Heartbeat(bool isNews)
    {
        bool isJoin = _epoch == 0;
        var request = new ConsumerGroupHeartbeatRequest { MemberEpoch = _epoch, RebalanceTimeoutMs = _saysAll ? RebalanceTimeoutMs : -1 };
        if (_saysAll)
        {
            request.SubscribedTopicNames = ["t", "u"];
        }

        if (_saysAll || isNews)
        {
            request.TopicPartitions = isJoin ? [] : Partitions();
        }

        ConsumerGroupHeartbeatResponse? answer = Ask(request);
        if (answer is null or { ErrorCode: ErrorCode.CoordinatorLoadInProgress })
        {
            _saysAll = true;
            return;
        }

        switch (answer.ErrorCode)
        {
            case ErrorCode.None:
                _saysAll = false;
                _epoch = answer.MemberEpoch;
                if (answer.Assignment is { } assignment)
                {
                    _told = [.. assignment.TopicPartitions.SelectMany(topic => topic.Partitions.Select(partition => $"{ConsumerScenario.NameOf(topic.TopicId)}-{partition}"))];
                    model.Note($"{name} in {_epoch} is told {string.Join(' ', _told)}");
                }

                break;
            case ErrorCode.FencedMemberEpoch or ErrorCode.UnknownMemberId or ErrorCode.GroupIdNotFound:
                model.Note($"{name} is told {answer.ErrorCode}");
                _epoch = 0;
                _saysAll = true;
                _reading.Clear();
                _told = [];
                _taking = null;
                break;
            default:
                Assert.Fail($"{name} does not expect {answer.ErrorCode}: {answer.ErrorMessage}");
                break;
        }
    }

    private ConsumerGroupHeartbeatResponse? Ask(ConsumerGroupHeartbeatRequest request)
    {
        request.GroupId = ConsumerModel.Group;
        request.MemberId = name;
        request.InstanceId = _instanceId;
        return model.Ask(GroupShard.ConsumerHeartbeatDecision, new GroupCall<ConsumerGroupHeartbeatRequest>(request, new GroupRequestContext(1, "c", "/127.0.0.1")));
    }

    private void Commit()
    {
        string partition = _reading.ElementAt(model.Random.Next(_reading.Count));
        long offset = model.Committed.GetValueOrDefault(partition) + 1;
        if (ModelOffsets.Commit(model, name, _epoch, partition, offset) == ErrorCode.None)
        {
            model.Committed[partition] = offset;
        }
    }

    private void Fetch(string partition) => ModelOffsets.Fetched(model, partition);

    private List<ConsumerGroupHeartbeatRequest.TopicPartitionsData> Partitions() =>
    [
        .. _reading.Select(ConsumerScenario.Parse).GroupBy(partition => partition.Topic, partition => partition.Partition).Select(topic =>
            new ConsumerGroupHeartbeatRequest.TopicPartitionsData { TopicId = ConsumerScenario.IdOf(topic.Key), Partitions = [.. topic] }),
    ];
}
