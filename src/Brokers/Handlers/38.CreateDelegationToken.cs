using Compat.Brokers.Requests;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// CreateDelegationToken: creates a token that lets others log in as its owner (KIP-48). A client that is anonymous or logged in
/// by token cannot create one. v3 adds the requester (KIP-373).
/// </summary>
internal sealed class CreateDelegationTokenHandler(QuorumController controller)
    : ApiHandler<CreateDelegationTokenRequest, CreateDelegationTokenResponse>(CreateDelegationTokenRequest.UpToV3)
{
    private const short RequesterVersion = 3;

    public override async ValueTask<CreateDelegationTokenResponse?> HandleAsync(CreateDelegationTokenRequest request, RequestContext context)
    {
        CreateDelegationTokenResponse response = context.Connection.MayHaveTokens
            ? await controller.HandleAsync(request, context.ApiVersion, new(context.Connection.Requester), context.ConnectionClosed)
            : DelegationTokens.Failure(request, context.Connection.Requester, ErrorCode.DelegationTokenRequestNotAllowed);
        if (context.ApiVersion < RequesterVersion)
        {
            response.TokenRequesterPrincipalType = response.TokenRequesterPrincipalName = "";
        }

        return response;
    }
}
