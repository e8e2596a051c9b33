using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>Decides CreatePartitions. Each topic succeeds or fails independently.</summary>
internal sealed class CreatePartitions(ControllerTurn turn)
{
    private readonly List<MetadataRecord> _records = [];

    public static Decision<CreatePartitionsResponse> Decide(ControllerTurn turn, CreatePartitionsRequest request) =>
        new CreatePartitions(turn).Decide(request);

    private Decision<CreatePartitionsResponse> Decide(CreatePartitionsRequest request)
    {
        var response = new CreatePartitionsResponse();
        foreach (IGrouping<string, CreatePartitionsRequest.CreatePartitionsTopic> topics in request.Topics.GroupBy(t => t.Name))
        {
            ApiError error = topics.Count() > 1
                ? new ApiError(ErrorCode.InvalidRequest, "Duplicate topic name.")
                : Grow(topics.First());
            response.AddError(topics.First(), error.Code, error.Message);
        }
        return new Decision<CreatePartitionsResponse>(request.ValidateOnly ? [] : _records, response);
    }

    private ApiError Grow(CreatePartitionsRequest.CreatePartitionsTopic request)
    {
        if (!turn.Image.Topics.TryGet(request.Name, out TopicImage? topic))
        {
            return new ApiError(ErrorCode.UnknownTopicOrPartition);
        }
        int present = topic.Partitions.Length;
        if (request.Count == present)
        {
            return new ApiError(ErrorCode.InvalidPartitions, $"Topic already has {present} partition(s).");
        }
        if (request.Count < present)
        {
            return new ApiError(
                ErrorCode.InvalidPartitions,
                $"The topic {request.Name} currently has {present} partition(s); {request.Count} would not be an increase.");
        }
        if (request.Count - present > CreateTopics.MaxPartitionsPerRequest - _records.Count)
        {
            return new ApiError(ErrorCode.PolicyViolation, "Excessively large number of partitions per request.");
        }
        ApiError error = request.Assignments is { } assignments
            ? Assigned(topic, request.Count - present, assignments, out IReadOnlyList<PartitionRegistration> added)
            : new TopicPartitionPlan(turn, topic.Name).Place(
                request.Count - present, (short)topic.Partitions[0].Replicas.Length, topic.Partitions[0].TargetReplicationFactor, out added);
        if (!error.IsError && !turn.MayChangePartitions(added.Count))
        {
            return new ApiError(ErrorCode.ThrottlingQuotaExceeded);
        }
        for (int i = 0; i < added.Count; i++)
        {
            _records.Add(added[i].ToRecord(topic.Id, present + i, turn.MetadataVersion));
        }
        return error;
    }

    private ApiError Assigned(
        TopicImage topic,
        int count,
        IReadOnlyList<CreatePartitionsRequest.CreatePartitionsAssignment> assignments,
        out IReadOnlyList<PartitionRegistration> added)
    {
        added = [];
        if (assignments.Count != count)
        {
            return new ApiError(
                ErrorCode.InvalidReplicaAssignment,
                $"Attempted to add {count} additional partition(s), but only {assignments.Count} assignment(s) were specified.");
        }
        var plan = new TopicPartitionPlan(turn, topic.Name);
        var planned = new SortedDictionary<int, PartitionRegistration>();
        foreach (CreatePartitionsRequest.CreatePartitionsAssignment assignment in assignments)
        {
            int index = topic.Partitions.Length + planned.Count;
            if (plan.Assign(index, assignment.BrokerIds, topic.Partitions[0].Replicas.Length, planned) is { IsError: true } error)
            {
                return error;
            }
        }
        added = [.. planned.Values];
        return ApiError.None;
    }
}
