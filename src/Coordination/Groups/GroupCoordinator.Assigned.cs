using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Streams;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>The heartbeats and descriptions of consumer groups (KIP-848), share groups (KIP-932) and streams groups (KIP-1071).</summary>
public sealed partial class GroupCoordinator
{
    // After this time, a heartbeat proceeds without the topics that its pattern has not matched yet.
    private static readonly TimeSpan PatternWait = TimeSpan.FromSeconds(2);

    /// <summary>ConsumerGroupHeartbeat.</summary>
    public async ValueTask<ConsumerGroupHeartbeatResponse> ConsumerHeartbeatAsync(ConsumerGroupHeartbeatRequest request, GroupRequestContext context)
    {
        if (HeartbeatChecks.Check(request, context.ApiVersion, config.Consumer.Assignors) is { IsError: true } error)
        {
            return request.Refuse(error);
        }

        if (request.MemberEpoch >= 0)
        {
            await _environment.Patterns.UpdateAsync(request.GroupId, request.SubscribedTopicRegex, Metadata.Image.Topics)
                .WaitAsync(PatternWait, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        int partition = PartitionFor(request.GroupId);
        GroupCall<ConsumerGroupHeartbeatRequest> call = new(request, context);
        bool isHeld = request.MemberEpoch == 0 && context.AllowsHeldJoin && _environment.Succession?.SeesAllBrokers() == true;
        return isHeld
            ? await Runtime.RunAsync(partition, GroupShard.HeldJoinDecision, call).ConfigureAwait(false)
            : await Runtime.RunAsync(partition, GroupShard.ConsumerHeartbeatDecision, call).ConfigureAwait(false);
    }

    /// <summary>ShareGroupHeartbeat.</summary>
    public ValueTask<ShareGroupHeartbeatResponse> ShareHeartbeatAsync(ShareGroupHeartbeatRequest request, GroupRequestContext context) =>
        HeartbeatChecks.Check(request) is { IsError: true } error
            ? new(request.Refuse(error))
            : Runtime.RunAsync(PartitionFor(request.GroupId), GroupShard.ShareHeartbeatDecision, new(request, context));

    /// <summary>StreamsGroupHeartbeat.</summary>
    public ValueTask<StreamsHeartbeat> StreamsHeartbeatAsync(StreamsGroupHeartbeatRequest request, GroupRequestContext context) =>
        HeartbeatChecks.Check(request) is { IsError: true } error
            ? new(StreamsHeartbeat.Refuse(request, error))
            : Runtime.RunAsync(PartitionFor(request.GroupId), GroupShard.StreamsHeartbeatDecision, new(request, context));

    /// <summary>ConsumerGroupDescribe: one description for each group id, in their order.</summary>
    public ValueTask<List<ConsumerGroupDescribeResponse.DescribedGroup>> DescribeConsumerGroupsAsync(List<string> groupIds) =>
        DescribeAsync(groupIds, GroupShard.ConsumerDescribeDecision);

    /// <summary>ShareGroupDescribe: one description for each group id, in their order.</summary>
    public ValueTask<List<ShareGroupDescribeResponse.DescribedGroup>> DescribeShareGroupsAsync(List<string> groupIds) =>
        DescribeAsync(groupIds, GroupShard.ShareDescribeDecision);

    /// <summary>StreamsGroupDescribe: one description for each group id, in their order.</summary>
    public ValueTask<List<StreamsGroupDescribeResponse.DescribedGroup>> DescribeStreamsGroupsAsync(List<string> groupIds) =>
        DescribeAsync(groupIds, GroupShard.StreamsDescribeDecision);

    private ValueTask<List<T>> DescribeAsync<T>(List<string> groupIds, Query<GroupShard, List<string>, List<T>> query)
        where T : class => AskByPartitionAsync(groupIds, (partition, ids) => Runtime.RunAsync(partition, query, ids), () => query.Fail([""], ErrorCode.InvalidGroupId)[0]);
}
