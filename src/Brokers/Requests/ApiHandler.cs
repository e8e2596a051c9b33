using System.Buffers;
using System.Buffers.Binary;
using Compat.Brokers.Transport;
using Compat.Wire;

namespace Compat.Brokers.Requests;

/// <summary>The base class of API handlers. A handler serves a range of versions of one API.</summary>
public abstract class ApiHandler : RequestKind
{
    private protected ApiHandler(ApiKey key, short minVersion, short maxVersion)
    {
        Key = key;
        MinVersion = minVersion;
        MaxVersion = maxVersion;
    }

    /// <summary>The API.</summary>
    public ApiKey Key { get; }

    /// <summary>The oldest version that is carried out.</summary>
    public short MinVersion { get; }

    /// <summary>The newest version that is carried out.</summary>
    public short MaxVersion { get; }

    /// <summary>The oldest version that ApiVersions tells clients; for Produce it is older than what is carried out (KAFKA-18659).</summary>
    public short AdvertisedMinVersion => Math.Min(MinVersion, ApiCatalog.Get(Key).AdvertisedMin);

    /// <summary>What ApiVersions tells clients; null if they are not told of the API.</summary>
    internal virtual (short Min, short Max)? Advertised => (AdvertisedMinVersion, MaxVersion);

    /// <summary>Whether a version is carried out.</summary>
    public bool Serves(short version) => version >= MinVersion && version <= MaxVersion;

    /// <summary>The answer to a version that is not carried out, in version 0; null if such a request ends its connection.</summary>
    internal virtual object? AnswerUnknownVersion() => null;

    /// <summary>The same API on a broker that is not the active controller, which then carries it out.</summary>
    internal abstract ApiHandler ForwardedBy(Forwarder forwarder);

    /// <summary>
    /// Decodes the request and starts carrying it out; completes or fails <paramref name="context"/> now or later.
    /// </summary>
    /// <exception cref="WireFormatException">The bytes are no such request. Nothing has been started.</exception>
    internal abstract void Start(ReadOnlyMemory<byte> body, RequestContext context);

    /// <summary>Starts carrying out a request that <see cref="Decode"/> has made; completes or fails <paramref name="context"/> now or later.</summary>
    internal abstract void StartDecoded(object request, RequestContext context);

    /// <summary>Decodes the request alone.</summary>
    /// <exception cref="WireFormatException">The bytes are no such request.</exception>
    internal abstract object Decode(ReadOnlyMemory<byte> body, short version);

    /// <summary>Writes the answer of a completed request with its header; returns the number of bytes, 0 if there is none.</summary>
    internal abstract long Write(RequestContext context, IBufferWriter<byte> output);
}

/// <summary>A handler with a typed request and response.</summary>
/// <typeparam name="TRequest">The request, whose byte and record fields are slices of the received frame.</typeparam>
/// <typeparam name="TResponse">The answer.</typeparam>
public abstract class ApiHandler<TRequest, TResponse> : ApiHandler
    where TRequest : class, IWireMessage<TRequest>, IRequest
    where TResponse : class, IWireMessage<TResponse>, IResponse
{
    private const int LengthBytes = 4;

    /// <summary>Serves the versions that the handler implements, for example <c>HeartbeatRequest.UpToV4</c>.</summary>
    protected ApiHandler(ServedVersions<TRequest, TResponse> versions)
        : this(versions.Min, versions.Max)
    {
    }

    /// <summary>Serves a range of versions that is known only at run time, such as that of a wrapped handler.</summary>
    protected ApiHandler(short minVersion, short maxVersion)
        : base(TRequest.Key, minVersion, maxVersion)
    {
    }

    /// <summary>
    /// Carries out <paramref name="request"/>. Null means no answer. Where several may be under way
    /// (<see cref="RequestKind.MayRunBeside"/>), what runs before the first wait happens in the order of their arrival.
    /// Errors of the protocol are fields of the answer; an exception closes the connection. Slices of the request are
    /// valid until the answer is encoded: what lives longer is copied.
    /// </summary>
    public abstract ValueTask<TResponse?> HandleAsync(TRequest request, RequestContext context);

    /// <inheritdoc/>
    internal sealed override ForwardingHandler<TRequest, TResponse> ForwardedBy(Forwarder forwarder) => new(this, forwarder);

    /// <inheritdoc/>
    internal sealed override object Decode(ReadOnlyMemory<byte> body, short version)
    {
        var reader = new WireReader(body);
        return TRequest.Read(ref reader, version);
    }

    /// <inheritdoc/>
    internal sealed override void Start(ReadOnlyMemory<byte> body, RequestContext context)
    {
        var reader = new WireReader(body);
        Start(TRequest.Read(ref reader, context.ApiVersion), context);
    }

    /// <inheritdoc/>
    internal sealed override void StartDecoded(object request, RequestContext context) => Start((TRequest)request, context);

    /// <inheritdoc/>
    internal sealed override void Encode(PendingRequest request, ResponseWriter output)
    {
        var context = (RequestContext)request;
        if (context.Response is null)
        {
            return;
        }

        Memory<byte> length = output.GetMemory(LengthBytes)[..LengthBytes];
        output.Advance(LengthBytes);
        BinaryPrimitives.WriteInt32BigEndian(length.Span, checked((int)Write(context, output)));
    }

    /// <inheritdoc/>
    internal sealed override long Write(RequestContext context, IBufferWriter<byte> output)
    {
        if (context.Response is not TResponse response)
        {
            return 0;
        }

        var writer = new WireWriter(output);
        new ResponseHeader(context.CorrelationId).Write(ref writer, Key, context.ApiVersion);
        response.Write(ref writer, context.ApiVersion);
        writer.Flush();
        return writer.BytesWritten;
    }

    private void Start(TRequest request, RequestContext context)
    {
        context.Request = request;
        ValueTask<TResponse?> handling;
        try
        {
            handling = HandleAsync(request, context);
            if (handling.IsCompletedSuccessfully)
            {
                context.Complete(handling.Result);
                return;
            }
        }
        catch (Exception e)
        {
            context.Fail(e);
            return;
        }

        _ = CompleteLaterAsync(handling, context);
    }

    private static async Task CompleteLaterAsync(ValueTask<TResponse?> handling, RequestContext context)
    {
        TResponse? response;
        try
        {
            response = await handling;
        }
        catch (Exception e)
        {
            context.Fail(e);
            return;
        }

        context.Complete(response);
    }
}
