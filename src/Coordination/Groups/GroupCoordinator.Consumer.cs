using Compat.Coordination.Groups.Consumer;
using Compat.Coordination.Patterns;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>The APIs of consumer groups (KIP-848).</summary>
public sealed partial class GroupCoordinator
{
    private const int LeaveEpoch = -1;
    private const int AwayEpoch = -2;

    // From this version on the client makes the member id, so that a repeated join leaves no ghost.
    private const short ClientMakesIdVersion = 1;

    // After this time a heartbeat is answered without the topics that its patterns have yet to find.
    private static readonly TimeSpan PatternWait = TimeSpan.FromSeconds(2);

    /// <summary>ConsumerGroupHeartbeat.</summary>
    public async ValueTask<ConsumerGroupHeartbeatResponse> ConsumerHeartbeatAsync(ConsumerGroupHeartbeatRequest request, GroupRequestContext context)
    {
        ApiError error = Validate(request, context.ApiVersion);
        if (error.IsError)
        {
            return ConsumerGroup.Refuse(error);
        }

        if (request.MemberEpoch >= 0)
        {
            await _patterns.UpdateAsync(request.GroupId, request.SubscribedTopicRegex, _metadata.Image.Topics)
                .WaitAsync(PatternWait, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return await _runtime.RunAsync(
            PartitionFor(request.GroupId), GroupShard.ConsumerHeartbeatDecision, new GroupCall<ConsumerGroupHeartbeatRequest>(request, context)).ConfigureAwait(false);
    }

    /// <summary>ConsumerGroupDescribe: one description a group id, in their order.</summary>
    public ValueTask<List<ConsumerGroupDescribeResponse.DescribedGroup>> DescribeConsumerGroupsAsync(List<string> groupIds) =>
        AskByPartitionAsync(
            groupIds,
            (partition, ids) => _runtime.RunAsync(partition, GroupShard.ConsumerDescribeDecision, ids),
            static () => new() { GroupId = "", ErrorCode = ErrorCode.InvalidGroupId });

    private ApiError Validate(ConsumerGroupHeartbeatRequest request, short version)
    {
        string? mistake =
            request.MemberId.Length == 0 && (version >= ClientMakesIdVersion || request.MemberEpoch is > 0 or LeaveEpoch) ? "MemberId can't be empty."
            : request.GroupId.Length == 0 ? "GroupId can't be empty."
            : request.InstanceId is "" ? "InstanceId can't be empty."
            : request.RackId is "" ? "RackId can't be empty."
            : request.MemberEpoch == 0 ? MistakeInJoin(request)
            : request is { MemberEpoch: AwayEpoch, InstanceId: null } ? "InstanceId can't be null."
            : request.MemberEpoch < AwayEpoch ? "MemberEpoch is invalid."
            : null;
        if (mistake is not null)
        {
            return new ApiError(ErrorCode.InvalidRequest, mistake);
        }

        if (request.ServerAssignor is { } assignor && !_config.Consumer.Assignors.Contains(assignor))
        {
            return new ApiError(
                ErrorCode.UnsupportedAssignor,
                $"ServerAssignor {assignor} is not supported. Supported assignors: {string.Join(", ", _config.Consumer.Assignors)}.");
        }

        return request.SubscribedTopicRegex is not { Length: > 0 } pattern || UserPattern.TryParse(pattern, PatternDialect.Re2TopicNames, out _, out string? reason)
            ? ApiError.None
            : new ApiError(ErrorCode.InvalidRegularExpression, $"SubscribedTopicRegex `{pattern}` is not a valid regular expression: {reason}.");
    }

    private static string? MistakeInJoin(ConsumerGroupHeartbeatRequest request) =>
        request.RebalanceTimeoutMs == -1 ? "RebalanceTimeoutMs must be provided in first request."
        : request.TopicPartitions is not { Count: 0 } ? "TopicPartitions must be empty when (re-)joining."
        : request.SubscribedTopicNames is null && request.SubscribedTopicRegex is null
            ? "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining."
        : null;
}
