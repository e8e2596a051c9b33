using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Groups.Common;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Consumer;

/// <summary>A member of a consumer group. It speaks the consumer protocol, or still the classic one.</summary>
internal sealed class ConsumerMember()
    : SubscribedMember(new ConsumerGroupMemberMetadataValue { InstanceId = null, RackId = null, ServerAssignor = null, ClassicMemberMetadata = null })
{
    public ConsumerGroupMemberMetadataValue Metadata => (ConsumerGroupMemberMetadataValue)Logged;

    /// <summary>The topics that it may see, as of its last heartbeat; null if all, or if it has sent none since the load.</summary>
    public TopicVisibility? Sight { get; set; }

    /// <summary>The protocols of a classic member, in its order of preference.</summary>
    public List<ConsumerGroupMemberMetadataValue.ClassicProtocol> Protocols => Metadata.ClassicMemberMetadata!.SupportedProtocols;

    public override string? InstanceId => Metadata.InstanceId;

    public override string? RackId => Metadata.RackId;

    public override bool IsClassic => Metadata.ClassicMemberMetadata is not null;

    public override int RebalanceTimeoutMs => Metadata.RebalanceTimeoutMs;

    public override Subscription AddTo(SubscriptionTable subscriptions) => subscriptions.Add(Metadata.SubscribedTopicNames, Metadata.SubscribedTopicRegex);

    /// <summary>Whether a classic member supports a protocol.</summary>
    public bool Supports(string protocol) => Protocols.Exists(known => known.Name == protocol);
}
