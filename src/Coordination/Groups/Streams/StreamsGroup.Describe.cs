using Compat.Coordination.Groups.Common;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;
using Assignment = Compat.Wire.Messages.StreamsGroupDescribeResponse.Assignment;
using TaskIds = Compat.Wire.Messages.StreamsGroupDescribeResponse.TaskIds;
using TaskOffset = Compat.Wire.Messages.StreamsGroupDescribeResponse.TaskOffset;
using TopicInfo = Compat.Wire.Messages.StreamsGroupDescribeResponse.TopicInfo;

namespace Compat.Coordination.Groups.Streams;

/// <summary>The group as StreamsGroupDescribe shows it.</summary>
internal sealed partial class StreamsGroup
{
    private const string AssignorName = "sticky";

    /// <summary>The group with its topology and its members.</summary>
    public StreamsGroupDescribeResponse.DescribedGroup Describe() => new()
    {
        GroupId = GroupId,
        GroupState = StateName,
        GroupEpoch = Epoch,
        AssignmentEpoch = TargetEpoch,
        AssignorName = AssignorName,
        Topology = _topology is null ? null : Describe(_topology),
        Members = [.. Members.Select(Describe)],
    };

    /// <inheritdoc/>
    protected override string ReportedAssignor => AssignorName;

    /// <inheritdoc/>
    protected override ReportGroupsResponse.MemberReport ReportClient(StreamsMember member) => new() { ClientId = member.Metadata.ClientId, Host = member.Metadata.ClientHost };

    /// <inheritdoc/>
    protected override IEnumerable<string> SubscribedTopics() => IsEmpty ? [] : _topology?.Subtopologies.SelectMany(Topology.InputsOf) ?? [];

    /// <summary>A member reads the inputs of its active tasks.</summary>
    protected override List<ReportGroupsResponse.ReportedPartitions> Report(PartitionSet<TaskKey> partitions)
    {
        List<ReportGroupsResponse.ReportedPartitions> read = [];
        foreach (StreamsGroupTopologyValue.Subtopology subtopology in _topology?.Subtopologies ?? [])
        {
            if (partitions[new TaskKey(TaskRole.Active, subtopology.SubtopologyId)] is { IsEmpty: false } tasks)
            {
                read.AddRange(Topology.InputsOf(subtopology).Select(topic => new ReportGroupsResponse.ReportedPartitions { Topic = topic, Indexes = [.. tasks] }));
            }
        }

        return read;
    }

    private StreamsGroupDescribeResponse.Topology Describe(Topology topology)
    {
        TopicsImage topics = Environment.Metadata.Image.Topics;
        ConfiguredTopology configured = Configure(topology, topics);
        return new StreamsGroupDescribeResponse.Topology
        {
            Epoch = topology.Epoch,
            Subtopologies = [.. topology.Subtopologies.Select(subtopology => new StreamsGroupDescribeResponse.Subtopology
            {
                SubtopologyId = subtopology.SubtopologyId,
                SourceTopics = [.. subtopology.SourceTopics.Order(StringComparer.Ordinal)],
                RepartitionSinkTopics = [.. subtopology.RepartitionSinkTopics.Order(StringComparer.Ordinal)],
                StateChangelogTopics = Describe(subtopology.StateChangelogTopics, configured.Find(subtopology.SubtopologyId)),
                RepartitionSourceTopics = Describe(subtopology.RepartitionSourceTopics, configured.Find(subtopology.SubtopologyId)),
            })],
        };
    }

    private static List<TopicInfo> Describe(List<StreamsGroupTopologyValue.TopicInfo> topics, ConfiguredSubtopology? configured) =>
    [
        .. topics.OrderBy(topic => topic.Name, StringComparer.Ordinal).Select(topic => new TopicInfo
        {
            Name = topic.Name,
            Partitions = configured?.InternalTopics.GetValueOrDefault(topic.Name) ?? topic.Partitions,
            ReplicationFactor = topic.ReplicationFactor,
            TopicConfigs = topic.TopicConfigs.ConvertAll(config => new StreamsGroupDescribeResponse.KeyValue { Key = config.Key, Value = config.Value }),
        }),
    ];

    private StreamsGroupDescribeResponse.Member Describe(StreamsMember member) => new()
    {
        MemberId = member.MemberId,
        MemberEpoch = member.Holding.Epoch,
        InstanceId = member.InstanceId,
        RackId = member.Metadata.RackId,
        ClientId = member.Metadata.ClientId,
        ClientHost = member.Metadata.ClientHost,
        TopologyEpoch = member.Metadata.TopologyEpoch,
        ProcessId = member.Metadata.ProcessId,
        UserEndpoint = member.Metadata.UserEndpoint is { } endpoint ? new() { Host = endpoint.Host, Port = endpoint.Port } : null,
        ClientTags = member.Metadata.ClientTags.ConvertAll(tag => new StreamsGroupDescribeResponse.KeyValue { Key = tag.Key, Value = tag.Value }),
        TaskOffsets = [.. member.Offsets.Select(Describe)],
        TaskEndOffsets = [.. member.EndOffsets.Select(Describe)],
        Assignment = Describe(member.Holding.Assigned),
        TargetAssignment = Describe(TargetOf(member.MemberId)),
    };

    private static TaskOffset Describe(StreamsGroupHeartbeatRequest.TaskOffset offset) =>
        new() { SubtopologyId = offset.SubtopologyId, Partition = offset.Partition, Offset = offset.Offset };

    private static Assignment Describe(PartitionSet<TaskKey> tasks)
    {
        static TaskIds Entry(string subtopology, List<int> partitions) => new() { SubtopologyId = subtopology, Partitions = partitions };
        return new Assignment
        {
            ActiveTasks = TaskSets.List(tasks, TaskRole.Active, Entry),
            StandbyTasks = TaskSets.List(tasks, TaskRole.Standby, Entry),
            WarmupTasks = TaskSets.List(tasks, TaskRole.WarmUp, Entry),
        };
    }
}
