using Compat.Coordination.Groups.Assigned;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Consumer;

/// <summary>A member of a consumer group. It speaks the protocol of these groups, or still the classic one.</summary>
internal sealed class ConsumerMember(string memberId) : AssignedMember<Uuid>(memberId)
{
    /// <summary>What the member says of itself.</summary>
    public ConsumerGroupMemberMetadataValue Metadata { get; set; } = new() { InstanceId = null, RackId = null, ServerAssignor = null, ClassicMemberMetadata = null };

    /// <summary>The topics it reads.</summary>
    public Subscription Subscription { get; set; } = Subscription.None;

    /// <summary>Which topics it may see, as its last heartbeat said; null if all, or if it was not heard of since the group was loaded.</summary>
    public TopicSight? Sight { get; set; }

    /// <summary>True while the member speaks the classic protocol.</summary>
    public bool IsClassic => Metadata.ClassicMemberMetadata is not null;

    /// <inheritdoc/>
    public override int RebalanceTimeoutMs => Metadata.RebalanceTimeoutMs;
}
