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
/// Leader epochs must not go back either, because clients ignore metadata with an older epoch than they have seen.
/// </summary>
public sealed class IssuedIds
{
    private readonly SchemaSet _schemas = new();
    private readonly TransactionalProducers _producers = new();
    private readonly Dictionary<string, int> _leaderEpochs = [];
    private readonly List<FirstLeaderEpochs> _epochsOfDeleted = [FirstLeaderEpochs.None];
    private long _nextProducerId;

    /// <summary>Whether there is no id to reserve.</summary>
    public bool IsEmpty => _nextProducerId == 0 && !_schemas.HasIds && _leaderEpochs.Count == 0;

    /// <summary>Adds the ids on the disk of a stopped broker.</summary>
    public void Note(IStorage storage, BrokerConfig config)
    {
        foreach (string directory in config.Storage.LogDirs.Append(config.Storage.MetadataLogDir).OfType<string>().Distinct())
        {
            List<FrozenLog> logs = StoredLogs.Read(storage, directory, config.Node.NodeId);
            if (logs.Find(log => log.Partition.Topic == TopicName.ClusterMetadata) is { } metadata)
            {
                string path = Path.Combine(directory, LogDirectoryName.Of(metadata.Partition));
                Note(StoredMetadata.Read(storage, path, metadata));
            }

            if (logs.Find(log => log.Partition is { Topic: SchemasTopic.Name, Partition: 0 }) is { } schemas)
            {
                SchemaMerge.ReserveIds(_schemas, SchemaSet.Read(schemas.Batches()));
            }

            logs.FindAll(log => log.Partition.Topic == TopicName.TransactionState).ForEach(_producers.Note);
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
                host => host.OwnController
                    .ClearAsync(image => [.. ReservationOf(image, host.NodeId), .. RaiseEpochs(image)], cancellation).AsTask(),
                cancellation);
            await target.WaitUntilAsync(image => !RaiseEpochs(image).Any(), cancellation);
            await SchemasLog.AppendAsync(target, SchemaMerge.ReserveIds(SchemasLog.Read(target), _schemas).Records, cancellation);
            await _producers.ResumeAsync(target, cancellation);
        }
        catch (SeedException e)
        {
            throw new BrokerStartException(e.Message, e);
        }
    }

    private void Note(MetadataImage image)
    {
        _nextProducerId = Math.Max(_nextProducerId, image.NextProducerId);
        _epochsOfDeleted.Add(image.FirstLeaderEpochs);
        foreach (TopicImage topic in image.Topics.ById.Values.Where(topic => topic.Name != SchemasTopic.Name))
        {
            // A broker may have been killed between the records of a topic and its partitions.
            _leaderEpochs[topic.Name] = topic.Partitions.Select(each => each.LeaderEpoch).Append(_leaderEpochs.GetValueOrDefault(topic.Name)).Max();
        }
    }

    private IEnumerable<MetadataRecord> RaiseEpochs(MetadataImage image)
    {
        // A client may create a dropped topic again. The entry of the offsets topic also makes the members of dropped groups rejoin.
        foreach ((string name, int epoch) in _leaderEpochs.Where(each => image.FirstLeaderEpochs.Of(each.Key) <= each.Value))
        {
            yield return new MetadataRecord(new NoOpRecord { TopicName = name, FirstLeaderEpoch = epoch + 1 }, 0);
        }

        foreach (TopicImage topic in image.Topics.ById.Values.Where(topic => !topic.IsInternal))
        {
            int issued = Math.Max(_leaderEpochs.GetValueOrDefault(topic.Name, -1), _epochsOfDeleted.Max(first => first.Of(topic.Name) - 1));
            foreach (int index in Enumerable.Range(0, topic.Partitions.Length).Where(each => topic.Partitions[each].LeaderEpoch <= issued))
            {
                MetadataRecord record = topic.Partitions[index].ToRecord(topic.Id, index, image.Features.EffectiveMetadataVersion);
                var partition = (PartitionRecord)record.Message;
                partition.LeaderEpoch = issued + 1;
                partition.PartitionEpoch++;
                yield return record;
            }
        }
    }

    private List<MetadataRecord> ReservationOf(MetadataImage image, int brokerId) => image.NextProducerId >= _nextProducerId
        ? []
        : [new MetadataRecord(new ProducerIdsRecord { BrokerId = brokerId, BrokerEpoch = -1, NextProducerId = _nextProducerId }, 0)];
}
