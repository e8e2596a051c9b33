using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;
using TaskIds = Compat.Wire.Messages.StreamsGroupCurrentMemberAssignmentValue.TaskIds;

namespace Compat.Coordination.Groups.Streams;

/// <summary>The records of a streams group.</summary>
internal sealed partial class StreamsGroup
{
    // On disk the member states start at 1 here, and at 0 in consumer groups.
    private const int FirstState = 1;

    private static readonly AssignedGroupType Kinds = new(
        Type,
        GroupRecordKind.StreamsGroupMetadata,
        GroupRecordKind.StreamsGroupMemberMetadata,
        GroupRecordKind.StreamsGroupTargetAssignmentMetadata,
        GroupRecordKind.StreamsGroupTargetAssignmentMember,
        GroupRecordKind.StreamsGroupCurrentMemberAssignment);

    private Topology? _topology;
    private StreamsGroupMetadataValue _logged = new();

    // The metadata that the group would log now; null until the first heartbeat after a load.
    private StreamsGroupMetadataValue? _found;

    /// <summary>The record that creates a group.</summary>
    public static GroupRecord NewGroupRecord(string groupId) => new(Kinds.Epoch, groupId, null, new StreamsGroupMetadataValue { Epoch = 1, LastAssignmentConfigs = [] });

    /// <inheritdoc/>
    public override void Apply(GroupRecord record)
    {
        switch (record.Kind)
        {
            case GroupRecordKind.StreamsGroupMetadata:
                _logged = (StreamsGroupMetadataValue?)record.Value ?? new();
                Epoch = _logged.Epoch;
                break;
            case GroupRecordKind.StreamsGroupTopology:
                _topology = record.Value is StreamsGroupTopologyValue value ? new Topology(value) : null;
                break;
            default:
                base.Apply(record);
                break;
        }
    }

    /// <inheritdoc/>
    protected override void DeleteOwnRecords(Turn turn) => turn.Append(Record(GroupRecordKind.StreamsGroupTopology, null, null));

    /// <inheritdoc/>
    protected override PartitionSet<TaskKey> Exclusive(PartitionSet<TaskKey> partitions) => partitions.Where(static (key, _) => key.Role == TaskRole.Active);

    /// <inheritdoc/>
    protected override IWireMessage EpochValue(int epoch)
    {
        StreamsGroupMetadataValue now = _found ?? _logged;
        return new StreamsGroupMetadataValue
        {
            Epoch = epoch,
            MetadataHash = now.MetadataHash,
            ValidatedTopologyEpoch = now.ValidatedTopologyEpoch,
            LastAssignmentConfigs = now.LastAssignmentConfigs,
            StoredDescriptionTopologyEpoch = _logged.StoredDescriptionTopologyEpoch,
            FailedDescriptionTopologyEpoch = _logged.FailedDescriptionTopologyEpoch,
        };
    }

    /// <inheritdoc/>
    protected override IWireMessage TargetValue(PartitionSet<TaskKey> target)
    {
        static StreamsGroupTargetAssignmentMemberValue.TaskIds Tasks(string subtopology, List<int> partitions) => new() { SubtopologyId = subtopology, Partitions = partitions };

        return new StreamsGroupTargetAssignmentMemberValue
        {
            ActiveTasks = TaskSets.List(target, TaskRole.Active, Tasks),
            StandbyTasks = TaskSets.List(target, TaskRole.Standby, Tasks),
            WarmupTasks = TaskSets.List(target, TaskRole.WarmUp, Tasks),
        };
    }

    /// <inheritdoc/>
    protected override PartitionSet<TaskKey> ReadTarget(IWireMessage value)
    {
        var logged = (StreamsGroupTargetAssignmentMemberValue)value;
        return TaskSets.Read(logged.ActiveTasks, logged.StandbyTasks, logged.WarmupTasks, static tasks => (tasks.SubtopologyId, tasks.Partitions));
    }

    /// <inheritdoc/>
    protected override IWireMessage HoldingValue(string memberId, Holding<TaskKey> holding)
    {
        // Only active tasks have assignment epochs.
        static TaskIds Copies(string subtopology, List<int> partitions) => new() { SubtopologyId = subtopology, Partitions = partitions };
        TaskIds Active(string subtopology, List<int> partitions) => new()
        {
            SubtopologyId = subtopology,
            Partitions = partitions,
            AssignmentEpochs = Owners.EpochsOf(memberId, holding.Epoch, new TaskKey(TaskRole.Active, subtopology), partitions),
        };

        return new StreamsGroupCurrentMemberAssignmentValue
        {
            MemberEpoch = holding.Epoch,
            PreviousMemberEpoch = holding.PreviousEpoch,
            State = (sbyte)(holding.State + FirstState),
            ActiveTasks = TaskSets.List(holding.Assigned, TaskRole.Active, Active),
            StandbyTasks = TaskSets.List(holding.Assigned, TaskRole.Standby, Copies),
            WarmupTasks = TaskSets.List(holding.Assigned, TaskRole.WarmUp, Copies),
            ActiveTasksPendingRevocation = TaskSets.List(holding.Revoking, TaskRole.Active, Active),
            StandbyTasksPendingRevocation = TaskSets.List(holding.Revoking, TaskRole.Standby, Copies),
            WarmupTasksPendingRevocation = TaskSets.List(holding.Revoking, TaskRole.WarmUp, Copies),
        };
    }

    /// <inheritdoc/>
    protected override void ApplyHolding(StreamsMember member, IWireMessage value)
    {
        static (string, List<int>) Read(TaskIds tasks) => (tasks.SubtopologyId, tasks.Partitions);

        var logged = (StreamsGroupCurrentMemberAssignmentValue)value;
        PartitionSet<TaskKey> assigned = TaskSets.Read(logged.ActiveTasks, logged.StandbyTasks, logged.WarmupTasks, Read);
        PartitionSet<TaskKey> revoking = TaskSets.Read(logged.ActiveTasksPendingRevocation, logged.StandbyTasksPendingRevocation, logged.WarmupTasksPendingRevocation, Read);
        SetHolding(member, Holding<TaskKey>.Read(logged.MemberEpoch, logged.PreviousMemberEpoch, logged.State - FirstState, assigned, revoking));
        foreach (TaskIds tasks in logged.ActiveTasks.Concat(logged.ActiveTasksPendingRevocation))
        {
            Owners.SetEpochs(member.MemberId, new TaskKey(TaskRole.Active, tasks.SubtopologyId), tasks.Partitions, tasks.AssignmentEpochs);
        }
    }
}
