using System.Net;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Producing;

/// <summary>Logs batches that are rejected for their timestamps, because the wrong clock may be the broker's. Each address gets one warning an hour.</summary>
internal sealed partial class TimestampWarnings(TimeProvider time, ILogger logger)
{
    private readonly WarningLimiter _limiter = new(time);

    /// <summary>Logs a rejected batch with the reason that its client is given.</summary>
    public void Log(RequestContext context, string topic, string? reason)
    {
        IPEndPoint client = context.Connection.RemoteEndPoint;
        LogLevel level = _limiter.LevelOf(client.Address, nameof(TimestampWarnings));
        LogRejected(logger, level, topic, client, reason);
    }

    [LoggerMessage(EventId = 1, Message = "Rejected records for {Topic} from {Client}: {Reason}")]
    private static partial void LogRejected(ILogger logger, LogLevel level, string topic, IPEndPoint client, string? reason);
}
