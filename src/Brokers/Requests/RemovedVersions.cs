using System.Net;
using Compat.Brokers.Logging;
using Compat.Brokers.Transport;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Requests;

/// <summary>Reports clients that use the request versions that Kafka 4 removed (KIP-896).</summary>
internal sealed partial class RemovedVersions(ILogger logger)
{
    private readonly FirstOccurrences _warnings = new();

    /// <summary>Notes the version for the console, and warns once for each client and API. Only the connection's receive loop calls it.</summary>
    public void Report(RequestHeader header, ConnectionInfo connection)
    {
        if (connection.RemovedVersions?.ContainsKey((int)header.Key) == true)
        {
            return;
        }

        string request = $"{header.Key} v{header.Version}";
        connection.RemovedVersions = new(connection.RemovedVersions ?? []) { [(int)header.Key] = request };
        IPAddress address = connection.RemoteEndPoint.Address;
        string client = ClientText.Describe(header.ClientId, connection);

        // A client chooses the length of its software's name.
        LogLevel level = _warnings.LevelOf($"{address} {header.Key} {client.GetHashCode(StringComparison.Ordinal)}");
        LogUse(level, client, address, request);
    }

    [LoggerMessage(Message = "{Client} at {Address} uses {Request}, which Kafka 4 refuses. Upgrade the client, or raise its configured Kafka version. "
        + "legacy.requests.enable=false refuses it here too")]
    private partial void LogUse(LogLevel level, string client, IPAddress address, string request);
}
