using Compat.Brokers.Requests;
using Compat.Brokers.Security;
using Compat.Platform;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// SaslHandshake, v0-1, of a client that is let in already: begins to authenticate it again if its login ends (KIP-368). Otherwise it is refused with
/// ILLEGAL_SASL_STATE and no mechanisms, from which clients of a PLAINTEXT listener tell their users that the broker does not expect SASL, and the
/// connection stays usable. The first login is the matter of <see cref="SaslLogin"/>.
/// </summary>
internal sealed class SaslHandshakeHandler(UnsupportedFeatures unsupported)
    : ApiHandler<SaslHandshakeRequest, SaslHandshakeResponse>(SaslHandshakeRequest.UpToV1)
{
    public override async ValueTask<SaslHandshakeResponse?> HandleAsync(SaslHandshakeRequest request, RequestContext context)
    {
        // In v0 the messages would follow without a header, among requests that have one.
        if (context is { ApiVersion: > 0, Connection.Session: SaslSession session })
        {
            (SaslHandshakeResponse response, string? refusal) = await session.ChooseAsync(request);
            if (refusal is not null)
            {
                context.CloseConnection($"its login failed: {refusal}");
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
