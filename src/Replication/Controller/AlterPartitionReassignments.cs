using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>
/// Decides AlterPartitionReassignments (KIP-455), which starts or cancels a reassignment. A reassignment completes when the leader reports that the new replicas are in
/// sync.
/// </summary>
internal sealed class AlterPartitionReassignments(ControllerTurn turn, bool allowsOtherFactor)
{
    private readonly List<MetadataRecord> _records = [];
    private readonly HashSet<(Uuid Topic, int Partition)> _seen = [];

    public static Decision<AlterPartitionReassignmentsResponse> Decide(
        ControllerTurn turn, AlterPartitionReassignmentsRequest request) =>
        new AlterPartitionReassignments(turn, request.AllowReplicationFactorChange).Decide(request);

    private Decision<AlterPartitionReassignmentsResponse> Decide(AlterPartitionReassignmentsRequest request)
    {
        AlterPartitionReassignmentsResponse response = new() { AllowReplicationFactorChange = request.AllowReplicationFactorChange, ErrorMessage = null };
        foreach (AlterPartitionReassignmentsRequest.ReassignableTopic topic in request.Topics)
        {
            response.Responses.Add(new() { Name = topic.Name });
            foreach (AlterPartitionReassignmentsRequest.ReassignablePartition partition in topic.Partitions)
            {
                ApiError error = Alter(topic.Name, partition);
                response.Responses[^1].AddError(partition, error.Code, error.Message);
            }
        }
        return new Decision<AlterPartitionReassignmentsResponse>(_records, response);
    }

    private ApiError Alter(string name, AlterPartitionReassignmentsRequest.ReassignablePartition request)
    {
        if (!turn.Image.Topics.TryGet(name, out TopicImage? topic))
        {
            return new ApiError(ErrorCode.UnknownTopicOrPartition, $"Unable to find a topic named {name}.");
        }
        if (topic.Partition(request.PartitionIndex) is not { } partition)
        {
            return new ApiError(ErrorCode.UnknownTopicOrPartition, $"Unable to find partition {name}:{request.PartitionIndex}.");
        }
        if (!_seen.Add((topic.Id, request.PartitionIndex)))
        {
            return new ApiError(ErrorCode.InvalidRequest, "Each partition must appear at most once.");
        }
        return request.Replicas is { } replicas
            ? Begin(topic, request.PartitionIndex, partition, replicas)
            : Cancel(topic, request.PartitionIndex, partition);
    }

    private ApiError Begin(TopicImage topic, int index, PartitionRegistration partition, List<int> replicas)
    {
        if (PartitionAssignments.ProblemWith(turn.Cluster, replicas, expectedCount: null, partition.Replicas) is { } problem)
        {
            return new ApiError(ErrorCode.InvalidReplicaAssignment, problem);
        }
        int factor = partition.Replicas.Length - partition.RemovingReplicas.Length;
        if (!allowsOtherFactor && factor != replicas.Count)
        {
            return new ApiError(
                ErrorCode.InvalidReplicationFactor, $"The replication factor is changed from {factor} to {replicas.Count}");
        }
        var reassignment = Reassignment.Of(partition, replicas);
        new PartitionChange(turn, topic, index)
        {
            Replicas = reassignment.Replicas,
            RemovingReplicas = reassignment.Removing,
            AddingReplicas = reassignment.Adding,
            TargetReplicationFactor = MissingReplicas.TargetOfChoice(topic.Name),
        }.AddTo(_records);
        return ApiError.None;
    }

    private ApiError Cancel(TopicImage topic, int index, PartitionRegistration partition)
    {
        if (!partition.IsReassigning)
        {
            return new ApiError(ErrorCode.NoReassignmentInProgress);
        }
        (var replicas, var isr, bool isUnclean) = Reassignment.Revert(partition);
        if (isUnclean && !turn.AllowsUncleanElection(topic.Name))
        {
            return new ApiError(
                ErrorCode.InvalidReplicaAssignment,
                $"Unable to revert partition assignment for {topic.Name}:{index} because it would require an unclean leader election.");
        }
        new PartitionChange(turn, topic, index)
        {
            Isr = isr,
            Replicas = replicas,
            RemovingReplicas = [],
            AddingReplicas = [],
            LeaderRecoveryState = isUnclean ? (sbyte)1 : partition.LeaderRecoveryState,
            TargetReplicationFactor = MissingReplicas.TargetOfChoice(topic.Name),
        }.WithTopicElection().AddTo(_records);
        return ApiError.None;
    }
}
