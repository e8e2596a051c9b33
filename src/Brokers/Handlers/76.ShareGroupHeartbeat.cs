using Compat.Brokers.Peers;
using Compat.Brokers.Requests;
using Compat.Brokers.Sharing;
using Compat.Coordination.Groups;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// ShareGroupHeartbeat: joins, stays in or leaves a share group (KIP-932). Our leaders wait for a new partition's state, so it is
/// assigned at once. While a broker is foreign or of unknown kind, it is assigned after its state is initialized.
/// </summary>
internal sealed class ShareGroupHeartbeatHandler(GroupCoordinator groups, Func<MetadataImage> image, PeerDirectory peers)
    : ApiHandler<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>(ShareGroupHeartbeatRequest.UpToV1)
{
    public override async ValueTask<ShareGroupHeartbeatResponse?> HandleAsync(ShareGroupHeartbeatRequest request, RequestContext context)
    {
        if (!ShareSupport.IsEnabled(image()))
        {
            return request.ErrorResponse(context.ApiVersion, ErrorCode.UnsupportedVersion, ShareSupport.DisabledMessage);
        }

        bool mayBeMixed = await peers.MayHaveForeignBrokerAsync();
        return await groups.ShareHeartbeatAsync(request, context.ForGroups() with
        {
            RequiresShareState = mayBeMixed,
            AllowsShortInterval = context.ClientGets(Departures.ShortShareHeartbeats),
        });
    }
}
