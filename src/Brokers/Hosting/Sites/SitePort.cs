using System.Net;
using System.Net.Sockets;
using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Http;
using Compat.Brokers.Security;
using Compat.Platform.Network;
using Compat.Security.Configuration;
using Compat.Security.Tls;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Brokers.Hosting;

/// <summary>An HTTP port that a program opens beside a broker.</summary>
public static class SitePort
{
    /// <summary>Starts to listen. Disposing the result closes the port.</summary>
    /// <param name="endpoint">The address.</param>
    /// <param name="tls">The certificate, if the endpoint's protocol is SSL.</param>
    /// <param name="createServer">Creates the server at the first request.</param>
    /// <param name="options">The broker's clock, files and log.</param>
    /// <exception cref="IOException">The port or the certificate is not available.</exception>
    public static IAsyncDisposable Open(ListenerEndpoint endpoint, TlsConfig tls, Func<IHttpServer> createServer, BrokerOptions options)
    {
        ILogger logger = options.Loggers.CreateLogger<HttpPort>();
        var port = new HttpPort(createServer, options.Time, logger);
        try
        {
            port.Security = endpoint.Protocol != SecurityProtocol.Ssl ? null
                : new ListenerSecurity(new TlsSettings(endpoint.ToString(), tls, isServed: true, options.Files, options.Time, logger), sasl: null, versions: null!);
            port.Listen(endpoint.BindAddresses ?? LimitedLookup.AddressesOf(endpoint.Host!), endpoint.Port);
            return port;
        }
        catch (Exception e) when (e is SocketException or StoreException or FormatException or ArgumentException)
        {
            throw new IOException(e.Message, e);
        }
    }

    /// <summary>Listens on a free port of 127.0.0.1 until the process ends, independently of any broker. Returns the port.</summary>
    /// <exception cref="IOException">No port is available.</exception>
    public static int OpenOnLoopback(Func<IHttpServer> createServer, int maxConnections, TimeProvider time)
    {
        var port = new HttpPort(createServer, time, NullLogger.Instance) { ConnectionLimit = maxConnections };
        try
        {
            port.Listen([IPAddress.Loopback], 0);
            return port.Port;
        }
        catch (SocketException e)
        {
            throw new IOException($"No port of {IPAddress.Loopback} can be opened: {e.Message}", e);
        }
    }
}
