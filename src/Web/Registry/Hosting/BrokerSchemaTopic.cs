using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Replication.Metadata;
using Compat.Schemas.Registry;
using Compat.Schemas.Storage;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Web.Registry.Hosting;

/// <summary>One leader epoch of <c>_schemas</c>.</summary>
internal sealed record Leadership(Uuid TopicId, int Leader, int Epoch);

/// <summary>The topic <c>_schemas</c> in the broker's metadata and partitions.</summary>
internal sealed partial class BrokerSchemaTopic(RegistryHost host, ILogger logger) : ISchemaTopic
{
    private PartitionSchemaLog? _log;

    /// <summary>The id of the leader: -1 if there is none, and null if this broker does not know the topic.</summary>
    public int? Leader => Find()?.Partitions[0].Leader;

    /// <summary>Whether the topic has exactly one replica.</summary>
    public bool HasOneReplica => Find()?.Partitions[0].Replicas.Length == 1;

    /// <summary>Identifies the current leadership; null if this broker does not know the topic.</summary>
    public Leadership? Leadership =>
        Find() is { Partitions: [var first, ..] } topic ? new(topic.Id, first.Leader, first.LeaderEpoch) : null;

    /// <summary>Throws if the topic has several partitions.</summary>
    public void CheckPartitions()
    {
        if (Find() is { Partitions.Length: > 1 } topic)
        {
            throw StoreErrors.Failed(
                $"The topic _schemas has {topic.Partitions.Length} partitions, and the registry needs exactly one. Save its records and delete it; the registry then creates a new one.");
        }
    }

    /// <inheritdoc/>
    public ISchemaLog? FindLog()
    {
        if (Find() is null)
        {
            return null;
        }

        CheckPartitions();
        return host.FindPartition() is not { } partition ? throw StoreErrors.NoLeader("This broker no longer leads the topic _schemas.")
            : _log is { } known && known.IsOf(partition) ? known
            : _log = new PartitionSchemaLog(partition, partition.LeaderEpoch);
    }

    /// <inheritdoc/>
    public async Task CreateAsync(CancellationToken cancellation)
    {
        await host.CreateTopicAsync(cancellation);
        if (Find() is null)
        {
            throw StoreErrors.Failed("The topic _schemas could not be created. The broker's log says why.");
        }
    }

    /// <inheritdoc/>
    public void ReportSkipped(int count, long firstOffset) => LogSkipped(logger, count, firstOffset);

    /// <inheritdoc/>
    public void ReportLost(LostRecords lost)
    {
        if (lost.IsCertain)
        {
            LogLost(logger, lost.FirstOffset);
        }
    }

    private TopicImage? Find() => host.Image.Topics.TryGet(SchemasTopic.Name, out TopicImage? topic) ? topic : null;

    [LoggerMessage(Level = LogLevel.Warning, Message = "The schema registry skipped {Count} malformed records of _schemas, the first at offset {Offset}")]
    private static partial void LogSkipped(ILogger logger, int count, long offset);

    [LoggerMessage(Level = LogLevel.Error, Message = "The schema registry lacks records of _schemas from offset {Offset} on, which no replica can read. "
        + "Schemas, deletions and settings may be missing. New schemas get higher ids than the lost ones. Import lost schemas under their old ids, in the mode IMPORT")]
    private static partial void LogLost(ILogger logger, long offset);
}
