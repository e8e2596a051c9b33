using Compat.Coordination.Groups.Streams;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>The APIs of streams groups (KIP-1071).</summary>
public sealed partial class GroupCoordinator
{
    /// <summary>StreamsGroupHeartbeat.</summary>
    public ValueTask<StreamsHeartbeat> StreamsHeartbeatAsync(StreamsGroupHeartbeatRequest request, GroupRequestContext context)
    {
        ApiError error = Validate(request);
        return error.IsError
            ? new ValueTask<StreamsHeartbeat>(StreamsHeartbeat.Refuse(error))
            : _runtime.RunAsync(
                PartitionFor(request.GroupId), GroupShard.StreamsHeartbeatDecision, new GroupCall<StreamsGroupHeartbeatRequest>(request, context));
    }

    /// <summary>StreamsGroupDescribe: one description a group id, in their order.</summary>
    public ValueTask<List<StreamsGroupDescribeResponse.DescribedGroup>> DescribeStreamsGroupsAsync(List<string> groupIds) =>
        AskByPartitionAsync(
            groupIds,
            (partition, ids) => _runtime.RunAsync(partition, GroupShard.StreamsDescribeDecision, ids),
            static () => new() { GroupId = "", ErrorCode = ErrorCode.InvalidGroupId });

    private static ApiError Validate(StreamsGroupHeartbeatRequest request)
    {
        string? mistake =
            request.Topology?.Subtopologies.Exists(subtopology => subtopology.SourceTopicRegex.Count > 0) == true
                ? "Regular expressions for source topics are not supported yet."
            : request.MemberId.Length == 0 ? "MemberId can't be empty."
            : request.GroupId.Length == 0 ? "GroupId can't be empty."
            : request.InstanceId is "" ? "InstanceId can't be empty."
            : request.RackId is "" ? "RackId can't be empty."
            : request.MemberEpoch == 0 ? MistakeInJoin(request)
            : request is { MemberEpoch: AwayEpoch, InstanceId: null } ? "InstanceId can't be null."
            : request.MemberEpoch < AwayEpoch ? $"MemberEpoch is {request.MemberEpoch}, but must be greater than or equal to -2."
            : (request.ActiveTasks is null) != (request.StandbyTasks is null) || (request.ActiveTasks is null) != (request.WarmupTasks is null)
                ? "If one task-type is non-null, all must be non-null."
            : request.Topology is not null ? "Topology can only be provided when (re-)joining."
            : null;
        return mistake is not null ? new ApiError(ErrorCode.InvalidRequest, mistake)
            : request.Topology is { } topology && MistakeIn(topology) is { } wrong ? new ApiError(ErrorCode.StreamsInvalidTopology, wrong)
            : ApiError.None;
    }

    private static string? MistakeInJoin(StreamsGroupHeartbeatRequest request) =>
        request.RebalanceTimeoutMs == -1 ? "RebalanceTimeoutMs must be provided in first request."
        : request.ActiveTasks is not { Count: 0 } ? "ActiveTasks must be empty when (re-)joining."
        : request.StandbyTasks is not { Count: 0 } ? "StandbyTasks must be empty when (re-)joining."
        : request.WarmupTasks is not { Count: 0 } ? "WarmupTasks must be empty when (re-)joining."
        : request.Topology is null ? "Topology must be non-null when (re-)joining."
        : null;

    private static string? MistakeIn(StreamsGroupHeartbeatRequest.TopologyData topology)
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
