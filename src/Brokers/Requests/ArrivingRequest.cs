using Compat.Brokers.Transport;
using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Requests;

/// <summary>A request before its handler starts, as interceptors see it. Its byte fields are valid until it is answered.</summary>
internal sealed class ArrivingRequest(Connection connection, RequestHeader header, ApiHandler handler, ReadOnlyMemory<byte> bytes)
{
    private IRequest? _body;

    public ConnectionInfo Connection => connection.Info;

    /// <summary>The connection itself, for an interceptor that may abort it.</summary>
    public Connection Source => connection;

    public CancellationToken ConnectionClosed => connection.Closed;

    public RequestHeader Header => header;

    /// <summary>The request's normal handler.</summary>
    public ApiHandler Handler => handler;

    /// <summary>The request as the client sent it. It is decoded once and shared, so it must not be changed.</summary>
    /// <exception cref="WireFormatException">The request is malformed.</exception>
    public IRequest Body => _body ??= Copy();

    /// <summary>Whether a node sent it. The connection knows its software only after ApiVersions.</summary>
    public bool IsFromNode => Connection.SoftwareName == PeerOptions.SoftwareName
        || (header.Key == ApiKey.ApiVersions && Body is ApiVersionsRequest { ClientSoftwareName: PeerOptions.SoftwareName });

    /// <summary>Whether an application sent it, and not a node or the console.</summary>
    public bool IsFromClient => !Connection.IsFromConsole && !IsFromNode;

    /// <summary>An additional observer of this request's response.</summary>
    public IRequestObserver? Observer { get; set; }

    /// <summary>Decodes a copy that may be changed, as handlers and access checks do.</summary>
    public IRequest Copy() => (IRequest)handler.Decode(bytes, header.Version);
}
