using System.Buffers;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Wire;

namespace Compat.Brokers.Access;

/// <summary>Returns the authorization error of a whole request, or None if it is allowed.</summary>
internal delegate ErrorCode RequestCheck(IRequest request, Rights rights);

/// <summary>Passes a request on, or denies all of it. It is not generic, so that one class serves all such APIs in the native binary.</summary>
/// <param name="inner">The API's handler.</param>
/// <param name="control">Evaluates the ACLs.</param>
/// <param name="findDenial">Checks a request.</param>
internal sealed class WholeRequestGuard(ApiHandler inner, AccessControl control, RequestCheck findDenial)
    : ApiHandler(inner.Key, inner.MinVersion, inner.MaxVersion), IFrontHandler
{
    public ApiHandler Inner => inner;

    internal override (short Min, short Max)? Advertised => inner.Advertised;

    internal override bool WaitsForOthers => inner.WaitsForOthers;

    internal override bool MayRunConcurrentlyWith(RequestKind earlier) => inner.MayRunConcurrentlyWith((earlier as IFrontHandler)?.Inner ?? earlier);

    internal override ApiHandler ForwardedBy(Forwarder forwarder) => new WholeRequestGuard(inner.ForwardedBy(forwarder), control, findDenial);

    internal override object Decode(ReadOnlyMemory<byte> body, short version) => inner.Decode(body, version);

    internal override void Start(ReadOnlyMemory<byte> body, RequestContext context) => StartDecoded(Decode(body, context.ApiVersion), context);

    internal override void StartDecoded(object request, RequestContext context)
    {
        ErrorCode error = findDenial((IRequest)request, new Rights(control, context));
        if (error == ErrorCode.None)
        {
            inner.StartDecoded(request, context);
        }
        else
        {
            context.Complete(((IRequest)request).ErrorResponse(context.ApiVersion, error, error.Message()));
        }
    }

    internal override void Encode(PendingRequest request, ResponseWriter output) => inner.Encode(request, output);

    internal override long Write(RequestContext context, IBufferWriter<byte> output) => inner.Write(context, output);
}
