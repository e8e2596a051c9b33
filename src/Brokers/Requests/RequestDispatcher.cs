using System.Buffers.Binary;
using Compat.Brokers.Transport;
using Compat.Platform.Network;
using Compat.Platform.Processes;
using Compat.Wire;

namespace Compat.Brokers.Requests;

/// <summary>
/// Reads a request's header, finds the handler for its version and starts it. An unknown or malformed request closes its
/// connection, because no response can be built for it.
/// </summary>
internal sealed class RequestDispatcher(
    ApiHandlers handlers,
    TimeProvider time,
    BurstWork deferredWork,
    IRequestObserver? observer = null,
    IRequestInterceptor? interceptor = null,
    IThreadTimeQuota? timeQuota = null) : IRequestDispatcher
{
    /// <summary>Whether its listeners serve other nodes, which are exempt from quotas.</summary>
    public bool IsForNodes { get; init; }

    /// <summary>Whether the broker has withdrawn from its cluster. A request then ends its connection, so that the client asks another broker.</summary>
    public Func<bool>? IsWithdrawn { get; init; }

    /// <summary>Creates the watch of a request, or returns null if it needs none.</summary>
    public Func<Connection, ApiKey, IRequestWatch?>? Watch { get; init; }

    public void BeginBurst() => deferredWork.Begin();

    public void EndBurst(long bytes) => deferredWork.End(bytes);

    public RequestKind? FindKind(ReadOnlySpan<byte> frame) =>
        BinaryPrimitives.TryReadInt16BigEndian(frame, out short key) ? handlers.Find(key) : null;

    public void Dispatch(Connection connection, Frame frame)
    {
        bool isAdmitted = false;
        ArrivingRequest? arrival = null;
        try
        {
            if (IsWithdrawn?.Invoke() == true)
            {
                connection.Abort();
                return;
            }

            var reader = new WireReader(frame.Memory);
            RequestHeader header = RequestHeader.Read(ref reader, connection.ClientId);
            connection.Info.ClientId = header.ClientId;
            if (connection.Info.Session?.Refuse(header.Key) is { } refusal)
            {
                connection.Close(refusal);
                return;
            }

            ApiHandler? handler = handlers.Find((short)header.Key);
            if (handler is not null && handlers.Serves(handler, header.Version))
            {
                if (header.Version < handler.FirstCurrentVersion)
                {
                    handlers.Removed?.Report(header, connection.Info);
                }

                ReadOnlyMemory<byte> body = reader.PeekRemaining();
                IRequestWatch? watch = Watch?.Invoke(connection, header.Key);
                arrival = interceptor is null ? null : new ArrivingRequest(connection, header, handler, body);
                InterceptedRequest? intercepted = interceptor?.Intercept(arrival!);
                RequestContext context = Admit(
                    connection, frame, header, intercepted ?? (RequestKind)handler, intercepted?.Version ?? header.Version, watch, arrival?.Observer);
                isAdmitted = true;
                if (intercepted is null)
                {
                    Start(connection, context, handler, body);
                    if (context.TimeQuota is not null)
                    {
                        context.LeftAt = time.GetTimestamp();
                    }
                }
                else
                {
                    StartIntercepted(intercepted, connection, context, handler, body);
                }
            }
            else if (handler?.AnswerUnknownVersion() is { } answer)
            {
                // The body of an unknown version cannot be read, so the request counts as one of version 0, which has no fields.
                IRequestObserver? ownObserver = interceptor?.ObserveUnknownVersion(
                    new ArrivingRequest(connection, header with { Version = 0 }, handler, ReadOnlyMemory<byte>.Empty));
                RequestContext context = Admit(connection, frame, header, handler, version: 0, ownObserver: ownObserver);
                isAdmitted = true;
                context.Complete(answer);
            }
            else
            {
                connection.Close($"{ClientText.Describe(header.ClientId, connection.Info)} asked for {header.Key} v{header.Version}, which is not supported{ServedVersions(handler)}");
            }
        }
        catch (WireFormatException e)
        {
            string request = arrival is null ? "request" : $"{arrival.Header.Key} v{arrival.Header.Version} request";
            connection.Close($"its {request} cannot be read: {e.Message}");
        }
        finally
        {
            if (!isAdmitted)
            {
                frame.Buffer.Release();
            }
        }
    }

    private RequestContext Admit(
        Connection connection, Frame frame, RequestHeader header, RequestKind kind, short version, IRequestOwner? owner = null,
        IRequestObserver? ownObserver = null)
    {
        var context = new RequestContext(connection.Info, header.Key, version, header.CorrelationId, header.ClientId, owner ?? connection)
        {
            Frame = frame,
            Kind = kind,
            ReceivedAt = time.GetTimestamp(),
            Observer = RequestObservers.Join(observer, ownObserver),
            TimeQuota = timeQuota is { IsSet: true } ? timeQuota : null,
            IsFromNode = IsForNodes,
        };
        connection.Enqueue(context);
        return context;
    }

    /// <summary>Names the served versions, which shows whether the client is too old or too new.</summary>
    private string ServedVersions(ApiHandler? handler) => handler is null ? "" : $"; v{handlers.MinVersionOf(handler)} to v{handler.MaxVersion} are";

    // A separate method, because its closure would cost every request an allocation.
    private static void StartIntercepted(
        InterceptedRequest intercepted, Connection connection, RequestContext context, ApiHandler handler, ReadOnlyMemory<byte> body) =>
        intercepted.Start(context, () => Start(connection, context, handler, body));

    private static void Start(Connection connection, RequestContext context, ApiHandler handler, ReadOnlyMemory<byte> body)
    {
        try
        {
            handler.Start(body, context);
        }
        catch (WireFormatException e)
        {
            connection.Close($"its {context.ApiKey} v{context.ApiVersion} request cannot be read: {e.Message}");
            context.Complete(null);
        }
        catch (Exception e)
        {
            // For example, out of memory while decoding. This counts as a failure of the handler.
            context.Fail(e);
        }
    }
}
