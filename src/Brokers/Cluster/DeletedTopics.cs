using System.Net;
using Compat.Replication.Metadata;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Cluster;

/// <summary>Remembers the latest deleted topics, and logs the client whose metadata request creates one of them again.</summary>
internal sealed partial class DeletedTopics(ILogger logger) : IMetadataPublisher
{
    /// <summary>The oldest names are forgotten beyond this number.</summary>
    private const int MaxNames = 1000;

    private readonly List<string> _names = [];
    private readonly Lock _lock = new();

    /// <inheritdoc/>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (delta.Topics is not { Deleted.Count: > 0 } topics)
        {
            return;
        }

        lock (_lock)
        {
            _names.AddRange(topics.Deleted.Select(topic => topic.Name));
            _names.RemoveRange(0, Math.Max(0, _names.Count - MaxNames));
        }
    }

    /// <summary>Logs those of the topics that were deleted, once for each deletion.</summary>
    public void OnAutoCreating(string[] topics, string? clientId, IPEndPoint address)
    {
        foreach (string topic in topics)
        {
            if (Forget(topic))
            {
                LogCreatingAgain(logger, topic, clientId, address);
            }
        }
    }

    private bool Forget(string topic)
    {
        lock (_lock)
        {
            return _names.RemoveAll(name => name == topic) > 0;
        }
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Creating the deleted topic {Topic} again with default settings, because client {ClientId} at {Address} asked for its metadata. "
            + "Set auto.create.topics.enable=false to prevent this")]
    private static partial void LogCreatingAgain(ILogger logger, string topic, string? clientId, IPEndPoint address);
}
