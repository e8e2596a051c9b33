using System.Net;
using Compat.Platform.Network;
using Compat.Replication.Controller;

namespace Compat.Brokers.Transport;

/// <summary>The properties of a connection that handlers can see.</summary>
public sealed class ConnectionInfo(long id, string listenerName, IPEndPoint localEndPoint, IPEndPoint remoteEndPoint)
{
    /// <summary>The software name and version of a client that has not reported them.</summary>
    public const string UnknownSoftware = "unknown";

    /// <summary>What the request recorder has counted; null before the first request. A field, because it is set atomically.</summary>
    internal object? Activity;

    /// <summary>An id that is unique among all connections of this broker.</summary>
    public long Id => id;

    /// <summary>The name of the listener, such as PLAINTEXT.</summary>
    public string ListenerName => listenerName;

    /// <summary>How that listener protects its connections.</summary>
    public SecurityProtocol Protocol { get; init; }

    /// <summary>The client's principal, once it is authenticated.</summary>
    public Principal Principal { get; internal set; } = Principal.Anonymous;

    /// <summary>Whether it is a connection in memory over which the web console acts for a user. Its id is negative.</summary>
    public bool IsFromConsole { get; internal init; }

    /// <summary>When a listener accepted it, as a timestamp of the time provider.</summary>
    internal long OpenedAt { get; init; }

    /// <summary>The console's connection that another broker reaches through this one, and its user.</summary>
    internal (IByteChannel Channel, string User, IPAddress Address)? ConsoleTunnel { get; set; }

    /// <summary>Whether the TLS handshake and the login are complete, if the listener has them.</summary>
    internal bool IsAdmitted { get; set; }

    /// <summary>The client id of the latest request, or null. Only the receive loop sets it.</summary>
    internal string? ClientId { get; set; }

    /// <summary>Why the broker has closed the connection, as logged; null if it has not, or for an ordinary reason.</summary>
    internal CloseReason? CloseReason { get; set; }

    /// <summary>Whether a request has closed the connection in place of its response.</summary>
    internal bool IsClosedByRequest { get; set; }

    /// <summary>Whether this node ends the connection because it is stopping.</summary>
    internal bool IsStopped { get; set; }

    /// <summary>Whether the client authenticated with a delegation token instead of its user's credentials.</summary>
    internal bool IsTokenAuthenticated { get; set; }

    /// <summary>Whether the client may request delegation tokens. It must be authenticated, and not with a token.</summary>
    internal bool MayHaveTokens => !IsTokenAuthenticated && Principal != Principal.Anonymous;

    /// <summary>The client, as the controller knows it.</summary>
    internal Requester Requester => new(Principal.Type, Principal.Name);

    /// <summary>The expiry of the client's login; null if it lasts as long as the connection.</summary>
    internal IClientSession? Session { get; set; }

    /// <summary>The address and port that the client dialled.</summary>
    public IPEndPoint LocalEndPoint => localEndPoint;

    /// <summary>The address and port that the client came from.</summary>
    public IPEndPoint RemoteEndPoint => remoteEndPoint;

    /// <summary>The name of the client library from its ApiVersions request, v3 and later (KIP-511).</summary>
    public string SoftwareName { get; internal set; } = UnknownSoftware;

    /// <summary>Completes when the latest Produce has appended or rejected its records. The next Produce appends after that.</summary>
    internal Task LastProduce { get; set; } = Task.CompletedTask;

    /// <summary>The partitions that the client is about to fetch. It is null unless the client has looked up offsets since its last full wait.</summary>
    internal ListedPartitions? Listed { get; set; }

    /// <summary>Its requests that Kafka 4 refuses, such as <c>Fetch v3</c>, by API key. The table is replaced and never changed, so any thread may read it.</summary>
    internal Dictionary<int, string>? RemovedVersions { get; set; }

    /// <summary>The version of the client library from its ApiVersions request, v3 and later (KIP-511).</summary>
    public string SoftwareVersion { get; internal set; } = UnknownSoftware;
}
