using System.Buffers;
using System.Net;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Platform;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// Envelope: carries out what a client asked another broker for (KIP-590). The request inside is answered as if the client had
/// come here; what is wrong with the envelope itself is an error of its own, and NOT_CONTROLLER, also if the office was lost
/// meanwhile, makes the broker look for the active controller.
/// </summary>
/// <summary>Carries out requests by the handlers that <paramref name="handlers"/> has once all are made.</summary>
internal sealed class EnvelopeHandler(QuorumController controller, Func<ApiHandlers> handlers)
    : ApiHandler<EnvelopeRequest, EnvelopeResponse>(EnvelopeRequest.UpToV0)
{
    /// <summary>
    /// A broker sends the requests of all its clients over one connection, and none before the same client's last one is answered. Those of
    /// different clients have no order.
    /// </summary>
    internal override bool MayRunBeside(RequestKind earlier) => earlier is EnvelopeHandler;

    public override async ValueTask<EnvelopeResponse?> HandleAsync(EnvelopeRequest request, RequestContext context)
    {
        if (!controller.IsActive)
        {
            return Failed(ErrorCode.NotController);
        }

        if (request.ClientHostAddress.Length is not (4 or 16))
        {
            return Failed(ErrorCode.InvalidRequest);
        }

        return ForwardedPrincipal.TryRead(request.RequestPrincipal) is var (principal, isByToken)
            ? await CarryOutAsync(request, context, principal, isByToken)
            : Failed(ErrorCode.PrincipalDeserializationFailure);
    }

    private async ValueTask<EnvelopeResponse> CarryOutAsync(EnvelopeRequest request, RequestContext context, Principal principal, bool isByToken)
    {
        if (ReadHeader(request.RequestData, out ReadOnlyMemory<byte> body) is not { } header)
        {
            return Failed(ErrorCode.UnsupportedVersion);
        }

        if (!ApiCatalog.TryGet(header.Key, out ApiInfo api) || !api.IsForwarded)
        {
            return Failed(ErrorCode.InvalidRequest);
        }

        if (handlers().Find((short)header.Key) is not { } handler || !handler.Serves(header.Version))
        {
            return Failed(ErrorCode.UnsupportedVersion);
        }

        var owner = new ForwardedRequest(context.ConnectionClosed);
        ConnectionInfo broker = context.Connection;
        var client = new ConnectionInfo(broker.Id, broker.ListenerName, broker.LocalEndPoint, new IPEndPoint(new IPAddress(request.ClientHostAddress.Span), 0))
        {
            Protocol = broker.Protocol,
            Principal = principal,
            IsByToken = isByToken,
        };
        var inner = new RequestContext(client, header.Key, header.Version, header.CorrelationId, header.ClientId, owner);
        try
        {
            handler.Start(body, inner);
        }
        catch (WireFormatException)
        {
            return Failed(ErrorCode.UnsupportedVersion);
        }

        await owner.Completed;
        if (inner.Response is IResponse response && response.HasError(ErrorCode.NotController))
        {
            return Failed(ErrorCode.NotController);
        }

        var output = new ArrayBufferWriter<byte>();
        handler.Write(inner, output);
        return new EnvelopeResponse { ResponseData = output.WrittenMemory };
    }

    private static RequestHeader? ReadHeader(ReadOnlyMemory<byte> data, out ReadOnlyMemory<byte> body)
    {
        try
        {
            var reader = new WireReader(data);
            RequestHeader header = RequestHeader.Read(ref reader);
            body = reader.PeekRemaining();
            return header;
        }
        catch (WireFormatException)
        {
            body = default;
            return null;
        }
    }

    private static EnvelopeResponse Failed(ErrorCode error) => new() { ErrorCode = error };
}
