using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Admin;

/// <summary>Converts the responses about the four types of groups into <see cref="GroupView"/>. The caller sets the coordinator.</summary>
public static class GroupResponses
{
    /// <summary>A listed group. Brokers before Kafka 3.8 report no type, and have only classic groups.</summary>
    public static GroupView ToView(ListGroupsResponse.ListedGroup group) => GroupView.Named(group.GroupId, group.GroupType is "" ? GroupView.Classic : group.GroupType.ToLowerInvariant()) with
    {
        State = group.GroupState,
        Protocol = group.ProtocolType,
    };

    /// <summary>A classic group with its members. Brokers before Kafka 4.0 report an unknown group as dead.</summary>
    public static GroupView ToView(DescribeGroupsResponse.DescribedGroup group) => GroupView.Named(group.GroupId, GroupView.Classic) with
    {
        Error = group is { ErrorCode: ErrorCode.None, GroupState: "Dead" } ? ErrorCode.GroupIdNotFound : group.ErrorCode,
        ErrorMessage = group.ErrorMessage,
        State = group.GroupState,
        Protocol = group.ProtocolType,
        Assignor = group.ProtocolData is "" ? null : group.ProtocolData,
        Members = group.Members.ConvertAll(member => new MemberView(member.MemberId, member.ClientId, member.ClientHost)
        {
            InstanceId = member.GroupInstanceId,
            Assignment = group.ProtocolType == GroupView.Consumer ? ConsumerProtocolBytes.Assigned(member.MemberAssignment) : [],
        }),
    };

    /// <summary>A consumer group with its members.</summary>
    public static GroupView ToView(ConsumerGroupDescribeResponse.DescribedGroup group) => GroupView.Named(group.GroupId, GroupView.Consumer) with
    {
        Error = group.ErrorCode,
        ErrorMessage = group.ErrorMessage,
        State = group.GroupState,
        Protocol = GroupView.Consumer,
        Assignor = group.AssignorName,
        Epoch = group.GroupEpoch,
        AssignmentEpoch = group.AssignmentEpoch,
        Members = group.Members.ConvertAll(member => new MemberView(member.MemberId, member.ClientId, member.ClientHost)
        {
            InstanceId = member.InstanceId,
            Epoch = member.MemberEpoch,
            IsUpgraded = member.MemberType < 0 ? null : member.MemberType > 0,
            Assignment = [.. member.Assignment.TopicPartitions.SelectMany(topic => PartitionsOf(topic.TopicName, topic.Partitions))],
            TargetAssignment = [.. member.TargetAssignment.TopicPartitions.SelectMany(topic => PartitionsOf(topic.TopicName, topic.Partitions))],
        }),
    };

    /// <summary>A share group with its members.</summary>
    public static GroupView ToView(ShareGroupDescribeResponse.DescribedGroup group) => GroupView.Named(group.GroupId, GroupView.Share) with
    {
        Error = group.ErrorCode,
        ErrorMessage = group.ErrorMessage,
        State = group.GroupState,
        Protocol = GroupView.Share,
        Assignor = group.AssignorName,
        Epoch = group.GroupEpoch,
        AssignmentEpoch = group.AssignmentEpoch,
        Members = group.Members.ConvertAll(member => new MemberView(member.MemberId, member.ClientId, member.ClientHost)
        {
            Epoch = member.MemberEpoch,
            Assignment = [.. member.Assignment.TopicPartitions.SelectMany(topic => PartitionsOf(topic.TopicName, topic.Partitions))],
        }),
    };

    /// <summary>A streams group with its members. A member reads the source and repartition topics of its active tasks.</summary>
    public static GroupView ToView(StreamsGroupDescribeResponse.DescribedGroup group) => GroupView.Named(group.GroupId, GroupView.Streams) with
    {
        Error = group.ErrorCode,
        ErrorMessage = group.ErrorMessage,
        State = group.GroupState,
        Protocol = GroupView.Streams,
        Assignor = group.AssignorName,
        Epoch = group.GroupEpoch,
        AssignmentEpoch = group.AssignmentEpoch,
        StreamsDetails = group,
        Members = group.Members.ConvertAll(member => new MemberView(member.MemberId, member.ClientId, member.ClientHost)
        {
            InstanceId = member.InstanceId,
            Epoch = member.MemberEpoch,
            Assignment = [.. member.Assignment.ActiveTasks.SelectMany(tasks => SourcesOf(group, tasks.SubtopologyId).SelectMany(topic => PartitionsOf(topic, tasks.Partitions)))],
        }),
    };

    /// <summary>The committed offsets of a group, without their lag.</summary>
    public static GroupView ToView(OffsetFetchResponse.OffsetFetchResponseGroup group) => GroupView.Named(group.GroupId, "") with
    {
        Error = group.ErrorCode,
        Offsets =
        [
            .. group.Topics.SelectMany(topic => topic.Partitions.Where(each => each.CommittedOffset >= 0)
                .Select(each => OffsetOf(topic.Name, each.PartitionIndex, each.CommittedOffset, each.CommittedLeaderEpoch, lag: -1))),
        ],
    };

    /// <summary>The committed offsets in a response before version 8, which has one group.</summary>
    public static GroupView ToView(string id, OffsetFetchResponse response) => GroupView.Named(id, "") with
    {
        Error = response.ErrorCode,
        Offsets =
        [
            .. response.Topics.SelectMany(topic => topic.Partitions.Where(each => each.CommittedOffset >= 0)
                .Select(each => OffsetOf(topic.Name, each.PartitionIndex, each.CommittedOffset, each.CommittedLeaderEpoch, lag: -1))),
        ],
    };

    /// <summary>The start offsets of a share group, with their lag. The offset is -1 for a partition that the group has not read yet.</summary>
    public static GroupView ToView(DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup group) => GroupView.Named(group.GroupId, GroupView.Share) with
    {
        Error = group.ErrorCode != ErrorCode.None
            ? group.ErrorCode
            : group.Topics.SelectMany(topic => topic.Partitions).FirstOrDefault(each => each.ErrorCode != ErrorCode.None)?.ErrorCode ?? ErrorCode.None,
        ErrorMessage = group.ErrorMessage,
        Offsets = [.. group.Topics.SelectMany(topic => topic.Partitions.Select(each => OffsetOf(topic.TopicName, each.PartitionIndex, each.StartOffset, each.LeaderEpoch, each.Lag)))],
    };

    private static OffsetView OffsetOf(string topic, int partition, long offset, int leaderEpoch, long lag) =>
        new(new TopicPartition(topic, partition), offset, lag >= 0 ? lag : null) { LeaderEpoch = offset >= 0 && leaderEpoch >= 0 ? leaderEpoch : null };

    private static List<TopicPartition> PartitionsOf(string topic, List<int> indexes) => indexes.ConvertAll(index => new TopicPartition(topic, index));

    private static IEnumerable<string> SourcesOf(StreamsGroupDescribeResponse.DescribedGroup group, string subtopology) =>
        group.Topology?.Subtopologies?.Find(each => each.SubtopologyId == subtopology) is { } found
            ? found.SourceTopics.Concat(found.RepartitionSourceTopics.Select(topic => topic.Name))
            : [];
}
