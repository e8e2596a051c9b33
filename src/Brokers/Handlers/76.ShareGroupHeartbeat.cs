using Compat.Brokers.Requests;
using Compat.Brokers.Sharing;
using Compat.Coordination.Groups;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>ShareGroupHeartbeat, v1: members of share groups join, stay, and hear which partitions they read (KIP-932).</summary>
public sealed class ShareGroupHeartbeatHandler(GroupCoordinator groups, Func<MetadataImage> image) : ApiHandler<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>
{
    /// <inheritdoc/>
    public override async ValueTask<ShareGroupHeartbeatResponse?> HandleAsync(ShareGroupHeartbeatRequest request, RequestContext context) =>
        !ShareSupport.IsEnabled(image())
            ? new ShareGroupHeartbeatResponse { ErrorCode = ErrorCode.UnsupportedVersion, ErrorMessage = ShareSupport.DisabledMessage }
            : await groups.ShareHeartbeatAsync(request, context.ForGroups());
}
