using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Share;

/// <summary>A member of a share group. It has no rebalance timeout, because others may read its partitions at the same time.</summary>
internal sealed class ShareMember() : SubscribedMember(new ShareGroupMemberMetadataValue())
{
    public ShareGroupMemberMetadataValue Metadata => (ShareGroupMemberMetadataValue)Logged;

    public override string? RackId => Metadata.RackId;

    /// <summary>A member's metadata after a heartbeat; null if it is unchanged.</summary>
    public static ShareGroupMemberMetadataValue? MetadataAfter(ShareGroupMemberMetadataValue? known, in GroupCall<ShareGroupHeartbeatRequest> call)
    {
        ShareGroupHeartbeatRequest request = call.Request;
        return known is not null && request is { SubscribedTopicNames: null, RackId: null } ? null : MessageBytes.IfChanged(known, new()
        {
            RackId = request.RackId ?? known?.RackId,
            ClientId = call.Context.ClientId,
            ClientHost = call.Context.ClientHost,
            SubscribedTopicNames = [.. (request.SubscribedTopicNames ?? known?.SubscribedTopicNames ?? []).Distinct().Order(StringComparer.Ordinal)],
        });
    }

    public override Subscription AddTo(SubscriptionTable subscriptions) => subscriptions.Add(Metadata.SubscribedTopicNames, null);
}
