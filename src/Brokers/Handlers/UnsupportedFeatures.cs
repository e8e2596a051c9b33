using System.Net;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Handlers;

/// <summary>Logs clients that request an unsupported feature. The error response is not enough, because many clients show only a timeout.</summary>
internal sealed partial class UnsupportedFeatures(TimeProvider time, ILogger<UnsupportedFeatures> logger)
{
    public const string ConsumerGroups = "the group protocol of KIP-848 (group.protocol=consumer)";
    public const string StreamsGroups = "streams groups (group.protocol=streams)";
    public const string Sasl = "SASL authentication at a listener without it";

    private readonly WarningLimiter _warnings = new(time);
    private readonly ILogger _logger = logger;

    /// <summary>Warns once an hour for each client and feature.</summary>
    public void Report(string feature, RequestContext context)
    {
        IPAddress address = context.Connection.RemoteEndPoint.Address;
        string client = ClientText.Describe(context.ClientId, context.Connection);
        LogUnsupported(_warnings.LevelOf(address, client + feature), client, address, feature);
    }

    [LoggerMessage(Message = "{Client} at {Address} asked for {Feature}, which this broker does not support")]
    private partial void LogUnsupported(LogLevel level, string client, IPAddress address, string feature);
}
