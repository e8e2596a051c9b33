using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Consuming;

internal enum HeartbeatProtocol
{
    Consumer,
    Share,
}

/// <summary>A member of a group whose coordinator assigns the partitions: a consumer group (KIP-848) or a share group (KIP-932).</summary>
internal sealed class HeartbeatMember : Member
{
    private const int LeaveEpoch = -1;
    private const int StaticLeaveEpoch = -2;
    private const long FirstIdlePauseMs = 20;

    private readonly Subscription _subscription;
    private readonly HeartbeatProtocol _protocol;
    private List<TopicShare> _target = [];
    private List<TopicShare> _reported = [];
    private HashSet<TopicPartition>? _owned;
    private long _idlePauseMs = FirstIdlePauseMs;

    public HeartbeatMember(KafkaClient client, ConsumerOptions options, Subscription subscription, Uuid id, HeartbeatProtocol protocol)
        : base(client, options)
    {
        _subscription = subscription;
        _protocol = protocol;
        Id = id.ToString();
    }

    private protected override async Task<TimeSpan> StepAsync(CancellationToken cancellation)
    {
        await _subscription.RefreshAsync(Client, Options, force: false, cancellation);
        Reply reply = await SendAsync(Epoch, cancellation);
        if (reply.Error is ErrorCode.FencedMemberEpoch or ErrorCode.UnknownMemberId)
        {
            await AssignAsync(new Assignment([], IsLost: true, IsInterim: true), cancellation);
            Epoch = 0;
            _target = [];
            _reported = [];
            _owned = null;
            return Client.Options.Backoff.First;
        }

        ThrowIfError(reply.Error, reply.Message);
        Epoch = reply.Epoch;
        if (reply.Assignment is not null)
        {
            _target = reply.Assignment;
        }

        if (_target.Exists(share => NameOf(share) is null))
        {
            await _subscription.RefreshAsync(Client, Options, force: true, cancellation);
        }

        List<TopicShare> known = _target.FindAll(share => NameOf(share) is not null);
        HashSet<TopicPartition> partitions =
            [.. known.SelectMany(share => share.Partitions.Select(partition => new TopicPartition(NameOf(share)!, partition)))];
        bool isChanged = _owned is null || !_owned.SetEquals(partitions);
        if (isChanged)
        {
            _owned = partitions;
            await AssignAsync(new Assignment(partitions), cancellation);
        }

        _reported = known;
        if (isChanged)
        {
            return TimeSpan.Zero;
        }

        if (partitions.Count > 0 || _idlePauseMs >= reply.IntervalMs)
        {
            return TimeSpan.FromMilliseconds(reply.IntervalMs);
        }

        // The first partitions are often ready a moment after the join, long before the next regular heartbeat.
        TimeSpan pause = TimeSpan.FromMilliseconds(_idlePauseMs);
        _idlePauseMs *= 2;
        return pause;
    }

    private protected override Task LeaveAsync(CancellationToken cancellation)
    {
        if (Epoch == 0)
        {
            return Task.CompletedTask;
        }

        bool isStatic = _protocol == HeartbeatProtocol.Consumer && Options.InstanceId is not null;
        return SendAsync(isStatic ? StaticLeaveEpoch : LeaveEpoch, cancellation);
    }

    private string? NameOf(TopicShare share) => _subscription.NameOf(share.TopicId);

    // Every heartbeat carries the full state, so a lost response needs no special handling.
    private async Task<Reply> SendAsync(int epoch, CancellationToken cancellation)
    {
        if (_protocol == HeartbeatProtocol.Share)
        {
            var share = new ShareGroupHeartbeatRequest
            {
                GroupId = Options.GroupId!,
                MemberId = Id,
                MemberEpoch = epoch,
                RackId = Options.Rack,
                SubscribedTopicNames = _subscription.Names,
            };
            ShareGroupHeartbeatResponse answer = await Client.SendAsync(Coordinator, share, cancellation);
            return new Reply(
                answer.ErrorCode, answer.ErrorMessage, answer.MemberEpoch, answer.HeartbeatIntervalMs,
                answer.Assignment?.TopicPartitions.ConvertAll(topic => new TopicShare(topic.TopicId, topic.Partitions)));
        }

        var request = new ConsumerGroupHeartbeatRequest
        {
            GroupId = Options.GroupId!,
            MemberId = Id,
            MemberEpoch = epoch,
            InstanceId = Options.InstanceId,
            RackId = Options.Rack,
            RebalanceTimeoutMs = Options.RebalanceTimeoutMs,
            SubscribedTopicNames = _subscription.Names,
            ServerAssignor = Options.RemoteAssignor,
            TopicPartitions = [],
        };
        _reported.ForEach(owned => request.TopicPartitions.Add(new() { TopicId = owned.TopicId, Partitions = owned.Partitions }));
        ConsumerGroupHeartbeatResponse response = await Client.SendAsync(Coordinator, request, cancellation);
        return new Reply(
            response.ErrorCode, response.ErrorMessage, response.MemberEpoch, response.HeartbeatIntervalMs,
            response.Assignment?.TopicPartitions.ConvertAll(topic => new TopicShare(topic.TopicId, topic.Partitions)));
    }

    private sealed record TopicShare(Uuid TopicId, List<int> Partitions);

    private sealed record Reply(ErrorCode Error, string? Message, int Epoch, int IntervalMs, List<TopicShare>? Assignment);
}
