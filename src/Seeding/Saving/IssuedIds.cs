using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Log;
using Compat.Log.Saving;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Schemas.Registry.Merging;
using Compat.Seeding.Sources;
using Compat.Seeding.States;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Seeding.Saving;

/// <summary>
/// The highest producer id and schema ids that brokers have given out. Brokers whose disks return to an earlier snapshot must not
/// give them out again: records would be dropped as another producer's duplicates, or decoded with another schema.
/// </summary>
public sealed class IssuedIds
{
    private readonly SchemaSet _schemas = new();
    private long _nextProducerId;

    /// <summary>Whether there is no id to reserve.</summary>
    public bool IsEmpty => _nextProducerId == 0 && !_schemas.HasIds;

    /// <summary>Adds the ids on the disk of a stopped broker.</summary>
    public void Note(IStorage storage, BrokerConfig config)
    {
        foreach (string directory in config.Storage.LogDirs.Append(config.Storage.MetadataLogDir).OfType<string>().Distinct())
        {
            List<FrozenLog> logs = StoredLogs.Read(storage, directory, config.Node.NodeId);
            if (logs.Find(log => log.Partition.Topic == TopicName.ClusterMetadata) is { } metadata)
            {
                string path = Path.Combine(directory, LogDirectoryName.Of(metadata.Partition));
                _nextProducerId = Math.Max(_nextProducerId, StoredMetadata.Read(storage, path, metadata).NextProducerId);
            }

            if (logs.Find(log => log.Partition is { Topic: SchemasTopic.Name, Partition: 0 }) is { } schemas)
            {
                SchemaMerge.ReserveIds(_schemas, SchemaSet.Read(schemas.Batches()));
            }

            logs.ForEach(log => log.Dispose());
        }
    }

    /// <summary>Makes started brokers, which serve no client yet, continue above the noted ids.</summary>
    /// <exception cref="BrokerStartException">The brokers do not respond.</exception>
    public async Task ReserveAsync(IReadOnlyList<Broker> brokers, CancellationToken cancellation)
    {
        BrokerOptions first = brokers[0].Options;
        var context = new SeedContext(
            first.Config, brokers.Count, IsWholeCluster: true, new SettingFiles(), first.Time, NullLogger.Instance);
        await using var target = new SeedTarget(context, brokers, []);
        try
        {
            await target.RepeatAsync(
                "Producer ids cannot be reserved: the controller has not responded",
                host => host.OwnController.ClearAsync(image => ReservationOf(image, host.NodeId), cancellation).AsTask(),
                cancellation);
            await SchemasLog.AppendAsync(target, SchemaMerge.ReserveIds(SchemasLog.Read(target), _schemas).Records, cancellation);
        }
        catch (SeedException e)
        {
            throw new BrokerStartException(e.Message, e);
        }
    }

    private List<MetadataRecord> ReservationOf(MetadataImage image, int brokerId) => image.NextProducerId >= _nextProducerId
        ? []
        : [new MetadataRecord(new ProducerIdsRecord { BrokerId = brokerId, BrokerEpoch = -1, NextProducerId = _nextProducerId }, 0)];
}
