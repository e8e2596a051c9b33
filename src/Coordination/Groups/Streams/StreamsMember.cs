using Compat.Coordination.Groups.Assigned;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Streams;

/// <summary>A member of a streams group: a thread of an instance of the application.</summary>
internal sealed class StreamsMember() : AssignedMember<TaskKey>(new StreamsGroupMemberMetadataValue { InstanceId = null })
{
    public StreamsGroupMemberMetadataValue Metadata => (StreamsGroupMemberMetadataValue)Logged;

    /// <summary>The last reported offsets of its state stores. Not logged, because the member repeats the report.</summary>
    public IReadOnlyList<StreamsGroupHeartbeatRequest.TaskOffset> Offsets { get; set; } = [];

    /// <summary>The last reported end offsets of its changelogs.</summary>
    public IReadOnlyList<StreamsGroupHeartbeatRequest.TaskOffset> EndOffsets { get; set; } = [];

    /// <summary>False for clients before Kafka 4.4. They get no warm-up tasks, because they never report that one has caught up.</summary>
    public bool ReportsOffsets { get; set; } = true;

    /// <summary>The member's process. A member that reports none counts as its own process.</summary>
    public string ProcessId => Metadata.ProcessId.Length == 0 ? MemberId : Metadata.ProcessId;

    public override string? InstanceId => Metadata.InstanceId;

    public override int RebalanceTimeoutMs => Metadata.RebalanceTimeoutMs;
}
