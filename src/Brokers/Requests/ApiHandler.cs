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
        FirstCurrentVersion = ApiCatalog.TryGet(key, out ApiInfo api) ? Math.Max(minVersion, api.FirstCurrentVersion) : minVersion;
    }

    /// <summary>The API.</summary>
    public ApiKey Key { get; }

    /// <summary>The oldest version that is served.</summary>
    public short MinVersion { get; }

    /// <summary>The newest version that is served.</summary>
    public short MaxVersion { get; }

    /// <summary>The oldest version that ApiVersions advertises.</summary>
    public short AdvertisedMinVersion => Math.Min(MinVersion, ApiCatalog.Get(Key).FirstCurrentVersion);

    /// <summary>The oldest served version that Kafka 4 also serves.</summary>
    internal short FirstCurrentVersion { get; }

    /// <summary>The range that ApiVersions advertises; null if the API is not advertised.</summary>
    internal virtual (short Min, short Max)? Advertised => (AdvertisedMinVersion, MaxVersion);

    /// <summary>Whether a version is served.</summary>
    public bool Serves(short version) => version >= MinVersion && version <= MaxVersion;

    /// <summary>The version 0 response to an unsupported version; null if such a request closes its connection.</summary>
    internal virtual object? AnswerUnknownVersion() => null;

    /// <summary>Tells the handler of a request, or a part of one, that got an error without reaching it.</summary>
    internal virtual void OnRefused(object request, ErrorCode error)
    {
    }

    /// <summary>A handler for the same API that forwards requests to the active controller.</summary>
    internal abstract ApiHandler ForwardedBy(Forwarder forwarder);

    /// <summary>Decodes the request and starts handling it. Completes or fails <paramref name="context"/>, now or later.</summary>
    /// <exception cref="WireFormatException">The request is malformed. Nothing has been started.</exception>
    internal abstract void Start(ReadOnlyMemory<byte> body, RequestContext context);

    /// <summary>Starts handling a request from <see cref="Decode"/>. Completes or fails <paramref name="context"/>, now or later.</summary>
    internal abstract void StartDecoded(object request, RequestContext context);

    /// <summary>Decodes the request without handling it.</summary>
    /// <exception cref="WireFormatException">The request is malformed.</exception>
    internal abstract object Decode(ReadOnlyMemory<byte> body, short version);

    /// <summary>Writes a completed request's response with its header. Returns the number of bytes, or 0 if there is no response.</summary>
    internal abstract long Write(RequestContext context, IBufferWriter<byte> output);
}

/// <summary>A handler with a typed request and response.</summary>
/// <typeparam name="TRequest">The request, whose byte and record fields are slices of the received frame.</typeparam>
/// <typeparam name="TResponse">The response.</typeparam>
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
    /// Handles <paramref name="request"/>. Null means no response. If requests may overlap (<see cref="RequestKind.MayRunConcurrentlyWith"/>), the
    /// code before the first wait runs in arrival order. Protocol errors are fields of the response; an exception closes the connection.
    /// Slices of the request are valid until the response is encoded, so copy any data that must live longer.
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
