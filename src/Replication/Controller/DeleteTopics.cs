using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>
/// Decides DeleteTopics. Topics are given by name or by id; one that is given twice is refused.
/// </summary>
internal sealed class DeleteTopics(ControllerTurn turn)
{
    private readonly DeleteTopicsResponse _response = new();
    private readonly List<MetadataRecord> _records = [];

    public static Decision<DeleteTopicsResponse> Decide(ControllerTurn turn, DeleteTopicsRequest request, short version)
    {
        if (!turn.Options.DeleteTopicEnable && turn.Options.IsRemovingSeedData?.Invoke() != true)
        {
            // Versions below 3 have no TOPIC_DELETION_DISABLED.
            ApiError disabled = version < 3
                ? new ApiError(ErrorCode.InvalidRequest, "This version does not support topic deletion.")
                : new ApiError(ErrorCode.TopicDeletionDisabled);
            return Decision<DeleteTopicsResponse>.Unchanged(request.ErrorResponse(version, disabled.Code, disabled.Message));
        }
        return new DeleteTopics(turn).Decide(request);
    }

    private Decision<DeleteTopicsResponse> Decide(DeleteTopicsRequest request)
    {
        List<string> names = [.. request.TopicNames];
        List<Uuid> ids = [];
        foreach (DeleteTopicsRequest.DeleteTopicState topic in request.Topics)
        {
            Collect(topic, names, ids);
        }
        HashSet<string> duplicateNames = Duplicates.Of(names);
        HashSet<Uuid> duplicateIds = Duplicates.Of(ids);
        foreach (string name in duplicateNames)
        {
            Answer(name, Uuid.Zero, new ApiError(ErrorCode.InvalidRequest, "Duplicate topic name."));
        }
        foreach (Uuid id in duplicateIds)
        {
            Answer(null, id, new ApiError(ErrorCode.InvalidRequest, "Duplicate topic id."));
        }
        Delete(Resolve(names.Except(duplicateNames), ids.Except(duplicateIds), duplicateIds));
        return new Decision<DeleteTopicsResponse>(_records, _response);
    }

    private void Collect(DeleteTopicsRequest.DeleteTopicState topic, List<string> names, List<Uuid> ids)
    {
        bool hasId = topic.TopicId != Uuid.Zero;
        if (topic.Name is null && hasId)
        {
            ids.Add(topic.TopicId);
        }
        else if (topic.Name is not null && !hasId)
        {
            names.Add(topic.Name);
        }
        else
        {
            Answer(topic.Name, topic.TopicId, new ApiError(
                ErrorCode.InvalidRequest,
                hasId ? "You may not specify both topic name and topic id." : "Neither topic name nor id were specified."));
        }
    }

    private List<TopicImage> Resolve(IEnumerable<string> names, IEnumerable<Uuid> ids, HashSet<Uuid> duplicateIds)
    {
        var found = new Dictionary<Uuid, TopicImage>();
        foreach (Uuid id in ids)
        {
            if (turn.Image.Topics.TryGet(id, out TopicImage? topic))
            {
                found.Add(id, topic);
            }
            else
            {
                Answer(null, id, new ApiError(ErrorCode.UnknownTopicId));
            }
        }
        foreach (string name in names)
        {
            if (!turn.Image.Topics.TryGet(name, out TopicImage? topic))
            {
                Answer(name, Uuid.Zero, new ApiError(ErrorCode.UnknownTopicOrPartition));
            }
            else if (duplicateIds.Contains(topic.Id) || !found.TryAdd(topic.Id, topic))
            {
                found.Remove(topic.Id);
                Answer(name, topic.Id, new ApiError(
                    ErrorCode.InvalidRequest, "The provided topic name maps to an ID that was already supplied."));
            }
        }
        return [.. found.Values];
    }

    private void Delete(List<TopicImage> topics)
    {
        foreach (TopicImage topic in topics)
        {
            if (!turn.MayChangePartitions(topic.Partitions.Length))
            {
                Answer(topic.Name, topic.Id, new ApiError(ErrorCode.ThrottlingQuotaExceeded));
                continue;
            }
            _records.Add(new MetadataRecord(new RemoveTopicRecord { TopicId = topic.Id }, 0));
            Answer(topic.Name, topic.Id, ApiError.None);
        }
    }

    private void Answer(string? name, Uuid id, ApiError error) =>
        _response.Responses.Add(new() { Name = name, TopicId = id, ErrorCode = error.Code, ErrorMessage = error.Message });
}
