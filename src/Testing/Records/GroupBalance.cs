using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Testing.Records;

/// <summary>Checks that every subscribed partition of a classic group is assigned.</summary>
internal static class GroupBalance
{
    /// <summary>Checks the leader's assignment. A cooperative group is briefly stable while revoked partitions have no owner.</summary>
    public static async Task<bool> IsCompleteAsync(TestKafka kafka, string group, int members)
    {
        KafkaClient client = kafka.Client.Requests;
        foreach (KafkaBroker broker in kafka.Brokers.Where(broker => broker.Awake is not null))
        {
            using PeerResult<DescribeGroupsResponse> answer = await client.TrySendAsync(broker.Id, client.Request(new DescribeGroupsRequest { Groups = [group] }));
            if (answer.IsAnswered && answer.Response.Groups is [{ ErrorCode: ErrorCode.None, Members.Count: > 0 } described] && kafka.Client.LatestImage is { } metadata)
            {
                // During a rebalance the members are described without subscriptions, which would look complete.
                return described.GroupState == "Stable" && described.Members.Count == members && IsComplete(metadata.Topics, described.Members);
            }
        }

        return false;
    }

    private static bool IsComplete(TopicsImage topics, IReadOnlyList<DescribeGroupsResponse.DescribedGroupMember> members)
    {
        HashSet<TopicPartition> assigned = [.. members.Select(member => Read<ConsumerProtocolAssignment>(member.MemberAssignment)).OfType<ConsumerProtocolAssignment>()
            .SelectMany(assignment => assignment.AssignedPartitions)
            .SelectMany(topic => topic.Partitions, (topic, partition) => new TopicPartition(topic.Topic, partition))];
        return members.Select(member => Read<ConsumerProtocolSubscription>(member.MemberMetadata)).OfType<ConsumerProtocolSubscription>()
            .SelectMany(subscription => subscription.Topics).Distinct()
            .All(topic => !topics.TryGet(topic, out TopicImage? image) || Enumerable.Range(0, image.Partitions.Length).All(partition => assigned.Contains(new(topic, partition))));
    }

    /// <summary>Decodes a consumer protocol message; null if it is empty.</summary>
    private static T? Read<T>(ReadOnlyMemory<byte> bytes)
        where T : class, IWireMessage<T>
    {
        if (bytes.IsEmpty)
        {
            return null;
        }

        var reader = new WireReader(bytes);
        short version = reader.ReadInt16();
        return T.Read(ref reader, Math.Min(version, T.HighestVersion));
    }
}
