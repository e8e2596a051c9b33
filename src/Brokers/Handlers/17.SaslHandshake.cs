using Compat.Brokers.Requests;
using Compat.Brokers.Security;
using Compat.Platform.Network;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// SaslHandshake on an established connection: starts reauthentication if the session can expire (KIP-368). Otherwise it returns
/// ILLEGAL_SASL_STATE without mechanisms, and the connection stays usable. Clients of a PLAINTEXT listener then report that the
/// broker does not expect SASL. <see cref="SaslLogin"/> handles the first login.
/// </summary>
internal sealed class SaslHandshakeHandler(UnsupportedFeatures unsupported)
    : ApiHandler<SaslHandshakeRequest, SaslHandshakeResponse>(SaslHandshakeRequest.UpToV1)
{
    public override async ValueTask<SaslHandshakeResponse?> HandleAsync(SaslHandshakeRequest request, RequestContext context)
    {
        // In v0, the SASL messages would follow without a header, mixed with requests that have one.
        if (context is { ApiVersion: > 0, Connection.Session: SaslSession session })
        {
            (SaslHandshakeResponse response, CloseReason? refusal) = await session.ChooseAsync(request);
            if (refusal is not null)
            {
                context.CloseConnection(refusal.Text);
            }

            return response;
        }

        if (context.Connection.Protocol is SecurityProtocol.Plaintext or SecurityProtocol.Ssl)
        {
            unsupported.Report(UnsupportedFeatures.Sasl, context);
        }

        return new() { ErrorCode = ErrorCode.IllegalSaslState };
    }
}
