using System.Net;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Transport;

/// <summary>The transport's log lines. A client error logs one line, and a normal disconnect logs nothing.</summary>
internal static partial class TransportLog
{
    [LoggerMessage(EventId = 1, Message = "Closed the connection from {Client} on {Listener}: {Reason}.")]
    public static partial void ConnectionClosed(ILogger logger, LogLevel level, IPEndPoint client, string listener, string reason);

    [LoggerMessage(2, LogLevel.Error, "The connection from {Client} failed and was closed.")]
    public static partial void ConnectionFailed(ILogger logger, IPEndPoint client, Exception exception);

    [LoggerMessage(3, LogLevel.Error, "{Request} from {Client} failed; the connection is closed without a response.")]
    public static partial void RequestFailed(ILogger logger, PendingRequest request, IPEndPoint client, Exception exception);

    [LoggerMessage(EventId = 4, Message = "Refused a connection from {Client} on {Listener}: {Limit} connections are allowed by {Setting}.")]
    public static partial void ConnectionRefused(ILogger logger, LogLevel level, IPEndPoint client, string listener, int limit, string setting);

    [LoggerMessage(5, LogLevel.Warning, "{Listener} cannot accept connections at present: {Reason}.")]
    public static partial void AcceptFailed(ILogger logger, string listener, string reason);

    [LoggerMessage(EventId = 7, Message = "Closed a connection from {Client} on {Listener}: its address connects more often than its connection_creation_rate allows.")]
    public static partial void AddressThrottled(ILogger logger, LogLevel level, IPEndPoint client, string listener);

    [LoggerMessage(
        6, LogLevel.Warning, "{Listener} has reached {Limit} connections, the maximum set by {Setting}. New clients wait until a connection closes.")]
    public static partial void ConnectionsFull(ILogger logger, string listener, int limit, string setting);
}
