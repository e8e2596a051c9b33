using Compat.Coordination.Groups.Assigned;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Text.Patterns;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>Validates the heartbeats of consumer, share and streams groups before they reach a shard.</summary>
internal static class HeartbeatChecks
{
    private const int LeaveEpoch = Holding<Uuid>.LeaveEpoch;
    private const int AwayEpoch = Holding<Uuid>.AwayEpoch;
    private const int MaxShareMemberIdLength = 36;

    // From this version on the client creates the member id, so that a repeated join leaves no orphaned member.
    private const short ClientMakesIdVersion = 1;

    public static ApiError Check(ConsumerGroupHeartbeatRequest request, short version, IReadOnlyList<string> assignors)
    {
        bool needsMemberId = version >= ClientMakesIdVersion || request.MemberEpoch is > 0 or LeaveEpoch;
        string? problem = CheckIds(needsMemberId ? request.MemberId : null, request.GroupId, request.InstanceId, request.RackId)
            ?? CheckEpoch(request.MemberEpoch, request.InstanceId, request.RebalanceTimeoutMs)
            ?? request switch
            {
                { MemberEpoch: 0, TopicPartitions: not { Count: 0 } } => "TopicPartitions must be empty when (re-)joining.",
                { MemberEpoch: 0, SubscribedTopicNames: null, SubscribedTopicRegex: null } =>
                    "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.",
                { MemberEpoch: < AwayEpoch } => "MemberEpoch is invalid.",
                _ => null,
            };
        if (problem is not null)
        {
            return new ApiError(ErrorCode.InvalidRequest, problem);
        }

        if (request.ServerAssignor is { } assignor && !assignors.Contains(assignor))
        {
            return new ApiError(ErrorCode.UnsupportedAssignor, $"ServerAssignor {assignor} is not supported. Supported assignors: {string.Join(", ", assignors)}.");
        }

        return request.SubscribedTopicRegex is not { Length: > 0 } pattern || UserPattern.TryParse(pattern, PatternDialect.Re2TopicNames, out _, out string? reason)
            ? ApiError.None
            : new ApiError(ErrorCode.InvalidRegularExpression, $"SubscribedTopicRegex `{pattern}` is not a valid regular expression: {reason}.");
    }

    public static ApiError Check(ShareGroupHeartbeatRequest request)
    {
        string? problem = request.MemberId.Length is 0 or > MaxShareMemberIdLength ? "MemberId is invalid."
            : CheckIds(request.MemberId, request.GroupId, null, request.RackId) ?? request switch
            {
                { MemberEpoch: < LeaveEpoch } => "MemberEpoch is invalid.",
                { MemberEpoch: 0, SubscribedTopicNames: null } => "SubscribedTopicNames must be set in first request.",
                _ => null,
            };
        return problem is null ? ApiError.None : new ApiError(ErrorCode.InvalidRequest, problem);
    }

    public static ApiError Check(StreamsGroupHeartbeatRequest request)
    {
        string? problem = request.Topology?.Subtopologies.Exists(subtopology => subtopology.SourceTopicRegex.Count > 0) == true
            ? "Regular expressions for source topics are not supported yet."
            : CheckIds(request.MemberId, request.GroupId, request.InstanceId, request.RackId)
            ?? CheckEpoch(request.MemberEpoch, request.InstanceId, request.RebalanceTimeoutMs)
            ?? request switch
            {
                { MemberEpoch: 0, ActiveTasks: not { Count: 0 } } => "ActiveTasks must be empty when (re-)joining.",
                { MemberEpoch: 0, StandbyTasks: not { Count: 0 } } => "StandbyTasks must be empty when (re-)joining.",
                { MemberEpoch: 0, WarmupTasks: not { Count: 0 } } => "WarmupTasks must be empty when (re-)joining.",
                { MemberEpoch: 0 } => request.Topology is null ? "Topology must be non-null when (re-)joining." : null,
                { MemberEpoch: < AwayEpoch } => $"MemberEpoch is {request.MemberEpoch}, but must be greater than or equal to -2.",
                _ when (request.ActiveTasks is null) != (request.StandbyTasks is null) || (request.ActiveTasks is null) != (request.WarmupTasks is null) =>
                    "If one task-type is non-null, all must be non-null.",
                _ => request.Topology is not null ? "Topology can only be provided when (re-)joining." : null,
            };
        return problem is not null ? new ApiError(ErrorCode.InvalidRequest, problem)
            : request.Topology is { } topology && CheckTopology(topology) is { } wrong ? new ApiError(ErrorCode.StreamsInvalidTopology, wrong)
            : ApiError.None;
    }

    private static string? CheckIds(string? memberId, string groupId, string? instanceId, string? rackId) =>
        memberId is "" ? "MemberId can't be empty."
        : groupId is "" ? "GroupId can't be empty."
        : instanceId is "" ? "InstanceId can't be empty."
        : rackId is "" ? "RackId can't be empty."
        : null;

    private static string? CheckEpoch(int epoch, string? instanceId, int rebalanceTimeoutMs) =>
        epoch == 0 && rebalanceTimeoutMs == -1 ? "RebalanceTimeoutMs must be provided in first request."
        : epoch == AwayEpoch && instanceId is null ? "InstanceId can't be null."
        : null;

    private static string? CheckTopology(StreamsGroupHeartbeatRequest.TopologyData topology)
    {
        string[] topics =
        [
            .. topology.Subtopologies.SelectMany(subtopology => subtopology.SourceTopics
                .Concat(subtopology.RepartitionSinkTopics)
                .Concat(subtopology.RepartitionSourceTopics.Concat(subtopology.StateChangelogTopics).Select(topic => topic.Name))).Distinct(),
        ];
        string[] ofCoordinators = [.. topics.Where(TopicName.IsInternal)];
        string[] invalid = [.. topics.Where(topic => !TopicName.IsValid(topic))];
        return ofCoordinators.Length > 0 ? $"Use of Kafka internal topics {string.Join(',', ofCoordinators)} in a Kafka Streams topology is prohibited."
            : invalid.Length > 0 ? $"Topic names {string.Join(',', invalid)} are not valid topic names."
            : topology.Subtopologies.SelectMany(subtopology => subtopology.StateChangelogTopics).FirstOrDefault(topic => topic.Partitions != 0) is { } changelog
                ? $"Changelog topic {changelog.Name} must have an undefined partition count, but it is set to {changelog.Partitions}."
            : topology.Subtopologies.DistinctBy(subtopology => subtopology.SubtopologyId).Count() != topology.Subtopologies.Count
                ? "Two subtopologies have the same id."
            : null;
    }
}
