using Compat.Brokers.Requests;
using Compat.Brokers.Security;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// SaslAuthenticate on an established connection: reauthenticates the client after a SaslHandshake (KIP-368). Otherwise it
/// returns ILLEGAL_SASL_STATE.
/// </summary>
internal sealed class SaslAuthenticateHandler() : ApiHandler<SaslAuthenticateRequest, SaslAuthenticateResponse>(SaslAuthenticateRequest.UpToV2)
{
    public override async ValueTask<SaslAuthenticateResponse?> HandleAsync(SaslAuthenticateRequest request, RequestContext context)
    {
        if (context.Connection.Session is SaslSession session && await session.AnswerAsync(request) is var (response, refusal))
        {
            context.Connection.IsTokenAuthenticated = session.IsTokenAuthenticated;
            if (refusal is not null)
            {
                context.CloseConnection(refusal.Text);
            }

            return response;
        }

        return new()
        {
            ErrorCode = ErrorCode.IllegalSaslState,
            ErrorMessage = "SaslAuthenticate request received after successful authentication",
        };
    }
}
