using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Streams;

/// <summary>StreamsGroupHeartbeat, with which members join, report, receive tasks and leave.</summary>
internal sealed partial class StreamsGroup
{
    private const short TaskOffsetsVersion = 1;

    /// <summary>Handles a heartbeat. A heartbeat without changes in a stable group writes nothing.</summary>
    public StreamsHeartbeat Heartbeat(in GroupCall<StreamsGroupHeartbeatRequest> call, Turn turn)
    {
        StreamsGroupHeartbeatRequest request = call.Request;
        if (request.MemberEpoch < Holding<TaskKey>.JoinEpoch)
        {
            return Leave(request, turn);
        }

        OwnedReport<TaskKey> report = request.MemberEpoch == Holding<TaskKey>.JoinEpoch ? OwnedReport<TaskKey>.Nothing
            : new(request.ActiveTasks is null ? null : TaskSets.Owned(request), IsFinal: false);
        ApiError error = Admit(request.MemberId, request.InstanceId, request.MemberEpoch, Config.MaxSize, report, out StreamsMember? known);
        error = error.IsError ? error : request.MemberEpoch == Holding<TaskKey>.JoinEpoch ? CheckTopology(request.Topology!) : CheckTasks(known!, report);
        if (error.IsError)
        {
            return StreamsHeartbeat.Refuse(request, error);
        }

        bool wasEmpty = IsEmpty;
        Topology? sent = request.Topology is null || _topology is not null ? null : Topology.From(request.Topology);
        StreamsGroupMemberMetadataValue? before = known?.Metadata;
        StreamsGroupMemberMetadataValue? metadata = StreamsMemberMetadata.After(before, call);
        if ((sent is not null && !turn.TryAppend(Record(GroupRecordKind.StreamsGroupTopology, null, sent.Value)))
            || TryStore(request.MemberId, known, metadata, turn) is not { } member)
        {
            return StreamsHeartbeat.Refuse(request, TooLarge("topology or the member", turn));
        }

        if (wasEmpty)
        {
            Delay(turn);
        }

        bool hasChanged = before is null || (metadata is not null && !(member.InstanceId is not null && StreamsMemberMetadata.IsAssignedAlike(before, metadata)));
        hasChanged |= UpdateTaskOffsets(member, request, call.Context.ApiVersion) && CanMoveWarmTasks();
        Holding<TaskKey> had = member.Holding;
        error = ProcessHeartbeat(member, hasChanged, report, turn);
        _shutdownBy ??= request.ShutdownApplication ? member.MemberId : null;
        bool hasMoved = before?.UserEndpoint?.Host != member.Metadata.UserEndpoint?.Host || before?.UserEndpoint?.Port != member.Metadata.UserEndpoint?.Port;
        if (hasMoved || (member.Metadata.UserEndpoint is not null && !had.Assigned.Equals(member.Holding.Assigned)))
        {
            _endpointEpoch++;
        }

        return error.IsError ? StreamsHeartbeat.Refuse(request, error) : Answer(call, member, had, report, turn);
    }

    /// <summary>Validates the topology of a new group. It is invalid if no set of topics could satisfy it.</summary>
    public static ApiError CheckNewTopology(StreamsGroupHeartbeatRequest.TopologyData sent, TopicsImage topics)
    {
        try
        {
            TopologyConfigurator.Configure(Topology.From(sent), topics);
            return ApiError.None;
        }
        catch (InvalidTopologyException invalid)
        {
            return new ApiError(ErrorCode.StreamsInvalidTopology, invalid.Message);
        }
    }

    /// <summary>A group keeps its first topology, so a changed topology needs a new group. A member with an older topology epoch is accepted and reported as stale.</summary>
    private ApiError CheckTopology(StreamsGroupHeartbeatRequest.TopologyData sent) =>
        _topology is null || _topology.Epoch > sent.Epoch || _topology.IsSameAs(Topology.From(sent))
            ? ApiError.None
            : new ApiError(ErrorCode.InvalidRequest, "Topology updates are not supported yet.");

    private ApiError CheckTasks(StreamsMember member, in OwnedReport<TaskKey> report)
    {
        if (_configured is not { IsReady: true } || report.Owned is null)
        {
            return ApiError.None;
        }

        // A member may still own tasks of a topic that was recreated with fewer partitions.
        foreach (PartitionSet<TaskKey>.Entry entry in report.Owned.Except(member.Holding.All))
        {
            if (_configured.Find(entry.Key.Subtopology) is not { } subtopology)
            {
                return new ApiError(ErrorCode.InvalidRequest, $"Subtopology {entry.Key.Subtopology} does not exist in the topology.");
            }

            if (entry.Partitions[0] < 0 || entry.Partitions[^1] >= subtopology.TaskCount)
            {
                int wrong = entry.Partitions[0] < 0 ? entry.Partitions[0] : entry.Partitions[^1];
                return new ApiError(
                    ErrorCode.InvalidRequest,
                    $"Task {wrong} for subtopology {subtopology.Id} is invalid. Number of tasks for this subtopology: {subtopology.TaskCount}");
            }
        }

        return ApiError.None;
    }

    /// <summary>Delays the first assignment to wait for more members. Until then, members have the epoch before that assignment.</summary>
    private void Delay(Turn turn)
    {
        _delayedUntilMs = turn.UptimeMs + Config.InitialRebalanceDelayMs;
        if (TargetEpoch == 0 && Config.InitialRebalanceDelayMs > 0)
        {
            turn.Append(TargetEpochRecord(turn.NowMs));
        }
    }

    private static bool UpdateTaskOffsets(StreamsMember member, StreamsGroupHeartbeatRequest request, short apiVersion)
    {
        bool wasExpectedToReport = member.ReportsOffsets;
        member.ReportsOffsets = apiVersion >= TaskOffsetsVersion;
        member.Offsets = request.TaskOffsets ?? member.Offsets;
        member.EndOffsets = request.TaskEndOffsets ?? member.EndOffsets;
        return wasExpectedToReport != member.ReportsOffsets || request.TaskOffsets is { Count: > 0 } || request.TaskEndOffsets is { Count: > 0 };
    }

    private StreamsHeartbeat Answer(
        in GroupCall<StreamsGroupHeartbeatRequest> call, StreamsMember member, Holding<TaskKey> had, in OwnedReport<TaskKey> report, Turn turn)
    {
        StreamsGroupHeartbeatRequest request = call.Request;
        PartitionSet<TaskKey> tasks = member.Holding.Assigned;
        var response = new StreamsGroupHeartbeatResponse
        {
            MemberId = member.MemberId,
            MemberEpoch = member.Holding.Epoch,

            // Kafka Streams waits two heartbeat intervals for a missing source topic, and then fails.
            HeartbeatIntervalMs = _configured!.Problem?.Status == StreamsStatus.MissingSourceTopics
                ? Config.HeartbeatIntervalMs
                : HeartbeatIntervalMs(member, Config.HeartbeatIntervalMs, call.Context, turn),
            TaskOffsetIntervalMs = Config.TaskOffsetIntervalMs,
            AcceptableRecoveryLag = Config.AcceptableRecoveryLag,
            Status = [.. Statuses(member, call.Context.ApiVersion, turn).Select(status => new StreamsGroupHeartbeatResponse.StatusData
            {
                StatusCode = (sbyte)status.Status,
                StatusDetail = status.Detail,
            })],
            EndpointInformationEpoch = _endpointEpoch,
            PartitionsByUserEndpoint = request.EndpointInformationEpoch == _endpointEpoch ? null : PartitionsByEndpoint(),
        };

        if (MayLackAssignment(member, had, request.MemberEpoch, report))
        {
            response.ActiveTasks = ListOf(tasks, TaskRole.Active);
            response.StandbyTasks = ListOf(tasks, TaskRole.Standby);
            response.WarmupTasks = ListOf(tasks, TaskRole.WarmUp);
        }

        return new StreamsHeartbeat(response, _configured.MissingTopics);
    }

    private static List<StreamsGroupHeartbeatResponse.TaskIds> ListOf(PartitionSet<TaskKey> tasks, TaskRole role) =>
        TaskSets.List(
            tasks, role, static (subtopology, partitions) => new StreamsGroupHeartbeatResponse.TaskIds { SubtopologyId = subtopology, Partitions = partitions });

    private IEnumerable<TopologyProblem> Statuses(StreamsMember member, short apiVersion, Turn turn)
    {
        if (member.Metadata.TopologyEpoch < _topology!.Epoch)
        {
            yield return new TopologyProblem(
                StreamsStatus.StaleTopology,
                $"The member's topology epoch {member.Metadata.TopologyEpoch} is behind the group's topology epoch {_topology.Epoch}.");
        }

        if (Epoch > TargetEpoch)
        {
            yield return new TopologyProblem(
                StreamsStatus.AssignmentDelayed,
                turn.UptimeMs < _delayedUntilMs
                    ? "Assignment delayed due to the configured initial rebalance delay."
                    : "Assignment delayed due to the configured assignment interval.");
        }

        if (_configured!.Problem is { } problem)
        {
            yield return problem;
        }

        if (_shutdownBy is not null)
        {
            yield return new TopologyProblem(
                StreamsStatus.ShutdownApplication,
                $"Streams group member {_shutdownBy} encountered a fatal error and requested a shutdown for the entire application.");
        }

        // Clients of version 0 fail on an unknown status.
        string[] missing = [.. Config.RackAwareTags.Except(member.Metadata.ClientTags.Select(tag => tag.Key))];
        if (apiVersion > 0 && missing.Length > 0)
        {
            yield return new TopologyProblem(
                StreamsStatus.MissingClientTags,
                $"Missing required client tags for rack-aware standby assignment: [{string.Join(", ", missing)}]. "
                + "Configure them via 'client.tag.<tagKey>' in your Streams config.");
        }
    }

    private StreamsHeartbeat Leave(StreamsGroupHeartbeatRequest request, Turn turn)
    {
        ApiError error = Leave(request.MemberId, request.InstanceId, request.MemberEpoch, turn);
        if (error.IsError)
        {
            return StreamsHeartbeat.Refuse(request, error);
        }

        _shutdownBy ??= request.ShutdownApplication && !IsEmpty ? request.MemberId : null;
        return new StreamsHeartbeat(new StreamsGroupHeartbeatResponse { MemberId = request.MemberId, MemberEpoch = request.MemberEpoch, Status = [] }, []);
    }
}
