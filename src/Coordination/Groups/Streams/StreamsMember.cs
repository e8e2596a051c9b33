using Compat.Coordination.Groups.Assigned;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Streams;

/// <summary>A member of a streams group: a thread of an instance of the application.</summary>
internal sealed class StreamsMember() : AssignedMember<TaskKey>(new StreamsGroupMemberMetadataValue { InstanceId = null })
{
    public StreamsGroupMemberMetadataValue Metadata => (StreamsGroupMemberMetadataValue)Logged;

    /// <summary>How far its states are, as it last said. Never logged: it says so again.</summary>
    public IReadOnlyList<StreamsGroupHeartbeatRequest.TaskOffset> Offsets { get; set; } = [];

    /// <summary>How far the changelogs of its copies are, as it last said.</summary>
    public IReadOnlyList<StreamsGroupHeartbeatRequest.TaskOffset> EndOffsets { get; set; } = [];

    /// <summary>False for clients before Kafka 4.4. They get no warm-up tasks, because they never report that one has caught up.</summary>
    public bool ReportsOffsets { get; set; } = true;

    /// <summary>The process that the member is a thread of. One that does not say it is alone.</summary>
    public string ProcessId => Metadata.ProcessId.Length == 0 ? MemberId : Metadata.ProcessId;

    public override string? InstanceId => Metadata.InstanceId;

    public override int RebalanceTimeoutMs => Metadata.RebalanceTimeoutMs;
}
