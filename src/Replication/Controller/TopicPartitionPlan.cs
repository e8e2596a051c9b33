using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>Plans the partitions of a topic to be created.</summary>
internal sealed class TopicPartitionPlan(ControllerTurn turn, string topicName)
{
    /// <summary>Uses the client's assignments if there are any, and otherwise the partition count and replication factor.</summary>
    public ApiError Plan(CreateTopicsRequest.CreatableTopic topic, out IReadOnlyList<PartitionRegistration> partitions) =>
        topic.Assignments.Count > 0 ? PlanAssigned(topic, out partitions) : PlanPlaced(topic, out partitions);

    private ApiError PlanAssigned(
        CreateTopicsRequest.CreatableTopic topic,
        out IReadOnlyList<PartitionRegistration> partitions)
    {
        partitions = [];
        if (topic.ReplicationFactor != -1)
        {
            return new ApiError(
                ErrorCode.InvalidRequest,
                "A manual partition assignment was specified, but replication factor was not set to -1.");
        }
        if (topic.NumPartitions != -1)
        {
            return new ApiError(
                ErrorCode.InvalidRequest,
                "A manual partition assignment was specified, but numPartitions was not set to -1.");
        }
        var planned = new SortedDictionary<int, PartitionRegistration>();
        int? replicationFactor = null;
        foreach (CreateTopicsRequest.CreatableReplicaAssignment assignment in topic.Assignments)
        {
            if (Assign(assignment.PartitionIndex, assignment.BrokerIds, replicationFactor, planned) is { IsError: true } error)
            {
                return error;
            }
            replicationFactor = assignment.BrokerIds.Count;
        }
        if (planned.First().Key != 0 || planned.Last().Key != planned.Count - 1)
        {
            return new ApiError(
                ErrorCode.InvalidReplicaAssignment, "partitions should be a consecutive 0-based integer sequence");
        }
        partitions = [.. planned.Values];
        return ApiError.None;
    }

    /// <summary>Checks the brokers that a client chose for a partition, and adds the partition to those that are planned.</summary>
    public ApiError Assign(int index, List<int> brokers, int? replicationFactor, SortedDictionary<int, PartitionRegistration> planned)
    {
        if (planned.ContainsKey(index))
        {
            return new ApiError(ErrorCode.InvalidReplicaAssignment, $"Found multiple manual partition assignments for partition {index}");
        }
        if (PartitionAssignments.ProblemWith(turn.Cluster, brokers, replicationFactor) is { } problem)
        {
            return new ApiError(ErrorCode.InvalidReplicaAssignment, problem);
        }
        if (!brokers.Exists(turn.Image.Cluster.IsActive))
        {
            return new ApiError(
                ErrorCode.InvalidReplicaAssignment,
                $"All brokers specified in the manual partition assignment for partition {index} are fenced or in controlled shutdown.");
        }
        planned.Add(index, PartitionAssignments.Register(turn, topicName, brokers, MissingReplicas.TargetOfChoice(topicName)));
        return ApiError.None;
    }

    private ApiError PlanPlaced(
        CreateTopicsRequest.CreatableTopic topic,
        out IReadOnlyList<PartitionRegistration> partitions)
    {
        partitions = [];
        if (topic.ReplicationFactor is < -1 or 0)
        {
            return new ApiError(
                ErrorCode.InvalidReplicationFactor,
                "Replication factor must be larger than 0, or -1 to use the default value.");
        }
        if (topic.NumPartitions is < -1 or 0)
        {
            return new ApiError(
                ErrorCode.InvalidPartitions, "Number of partitions was set to an invalid non-positive value.");
        }
        int count = topic.NumPartitions == -1 ? turn.Options.DefaultPartitions : topic.NumPartitions;
        short target = TargetOf(topic);
        short factor = target > 0 ? (short)Math.Clamp(ReplicaPlacer.UsableOf(turn.Cluster).Count(broker => broker.IsActive), 1, target)
            : topic.ReplicationFactor != -1 ? topic.ReplicationFactor
            : turn.Options.RequiresDefaultReplicas ? turn.Options.DefaultReplicationFactor
            : (short)Math.Clamp(ReplicaPlacer.UsableOf(turn.Cluster).Length, 1, turn.Options.DefaultReplicationFactor);
        return Place(count, factor, target > 0 ? target : MissingReplicas.TargetOfChoice(topic.Name), out partitions);
    }

    // A default that the registered brokers can satisfy needs no target, even if one of them is stopped.
    private short TargetOf(CreateTopicsRequest.CreatableTopic topic)
    {
        if (topic is not { TargetReplicationFactor: -1, ReplicationFactor: -1 })
        {
            return topic.TargetReplicationFactor;
        }
        short wanted = turn.Options.DefaultReplicationFactor;
        return ReplicaPlacer.UsableOf(turn.Cluster).Length < wanted ? wanted : (short)0;
    }

    /// <summary>Places partitions on brokers of the controller's choice.</summary>
    /// <param name="count">The number of partitions.</param>
    /// <param name="replicationFactor">The replicas of each.</param>
    /// <param name="targetReplicationFactor">The replication factor to reach once there are enough brokers; 0 for no target.</param>
    /// <param name="partitions">The partitions; empty on an error.</param>
    public ApiError Place(int count, short replicationFactor, short targetReplicationFactor, out IReadOnlyList<PartitionRegistration> partitions)
    {
        // The placer puts an active broker first in each assignment.
        (IReadOnlyList<int[]> assignments, string? problem) = ReplicaPlacer.Place(turn.Cluster, count, replicationFactor, turn.Random);
        partitions = [.. assignments.Select(replicas => PartitionAssignments.Register(turn, topicName, replicas, targetReplicationFactor))];
        return problem is null
            ? ApiError.None
            : new ApiError(ErrorCode.InvalidReplicationFactor, $"Unable to replicate the partition {replicationFactor} time(s): {problem}");
    }
}
