using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Operations.Offsets;

/// <summary>What happens if the coordinator does not know a partition.</summary>
public enum UnknownPartitions
{
    /// <summary>The operation fails.</summary>
    Fail,

    /// <summary>Every temporary error is retried, because the topic has just been created.</summary>
    Retry,
}

/// <summary>Stores the offsets of a group without members, with the API for its type.</summary>
public static class GroupOffsets
{
    /// <summary>Stores <see cref="GroupView.Offsets"/> as they are.</summary>
    /// <exception cref="KafkaException">The first error of the group or of a partition.</exception>
    public static Task StoreAsync(KafkaClient client, GroupView group, UnknownPartitions unknown, CancellationToken cancellation)
    {
        if (group.Type != GroupView.Share)
        {
            return SendAsync(client.CommitRequest(group.Id, group.Offsets), response => OffsetRequests.FailureOf(group.Id, response));
        }

        // A share group has the offset -1 where it has not started.
        AlterShareGroupOffsetsRequest alter = OffsetRequests.AlterShareOffsets(group.Id, group.Offsets.Where(each => each.Offset >= 0));
        return SendAsync(client.Request(alter), response => FailureOf(group.Id, response));

        async Task SendAsync<TResponse>(PeerRequest<TResponse> request, Func<TResponse, KafkaException?> failureOf)
            where TResponse : class, IWireMessage<TResponse>, IResponse
        {
            Func<TResponse, ErrorCode>? errorOf = null;
            if (unknown == UnknownPartitions.Retry)
            {
                errorOf = each => failureOf(each)?.Error ?? ErrorCode.None;
            }

            TResponse response = await client.SendAsync(Destination.Group(group.Id), request, errorOf, cancellation);
            if (failureOf(response) is { } failure)
            {
                throw failure;
            }
        }
    }

    private static KafkaException? FailureOf(string group, AlterShareGroupOffsetsResponse response)
    {
        if (response.ErrorCode != ErrorCode.None)
        {
            return new KafkaException(response.ErrorCode, response.ErrorMessage ?? $"group {group}: {response.ErrorCode.Message()}");
        }

        foreach (var topic in response.Responses)
        {
            if (topic.Partitions.Find(each => each.ErrorCode != ErrorCode.None) is { } failed)
            {
                return KafkaException.Of(new TopicPartition(topic.TopicName, failed.PartitionIndex), failed.ErrorCode, failed.ErrorMessage);
            }
        }

        return null;
    }
}
