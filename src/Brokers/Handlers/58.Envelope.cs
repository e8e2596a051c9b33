using System.Buffers;
using System.Net;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Platform.Network;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// Envelope: processes a request that a broker forwards for its client (KIP-590), as if the client had sent it here. Problems
/// with the envelope itself have a separate error code. NOT_CONTROLLER makes the broker look for the active controller. It is
/// also returned if this controller resigns during the request.
/// </summary>
internal sealed class EnvelopeHandler(QuorumController controller, Func<ApiHandlers> handlers)
    : ApiHandler<EnvelopeRequest, EnvelopeResponse>(EnvelopeRequest.UpToV0)
{
    /// <summary>
    /// A broker forwards for all its clients over one connection, with at most one request in flight per client. Requests of
    /// different clients need no order.
    /// </summary>
    internal override bool MayRunConcurrentlyWith(RequestKind earlier) => earlier is EnvelopeHandler;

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

        if (handlers().Find((short)header.Key) is not { } handler || !handlers().Serves(handler, header.Version))
        {
            return Failed(ErrorCode.UnsupportedVersion);
        }

        var owner = new ForwardedRequest(context.ConnectionClosed);
        ConnectionInfo broker = context.Connection;
        var client = new ConnectionInfo(broker.Id, broker.ListenerName, broker.LocalEndPoint, new IPEndPoint(new IPAddress(request.ClientHostAddress.Span), 0))
        {
            Protocol = broker.Protocol,
            Principal = principal,
            IsTokenAuthenticated = isByToken,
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
