using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>
/// The changes of a series of records to an image. Replay any number of records, then call <see cref="Apply"/> for the new image. Not thread-safe.
/// <see cref="MetadataLoader"/> handles transactions.
/// </summary>
/// <param name="before">The image that the records are applied to.</param>
public sealed class MetadataDelta(MetadataImage before)
{
    // Everything but topics and configurations, which are collected and applied together.
    private MetadataImage _after = before;
    private HashSet<int>? _fenced;
    private Dictionary<int, long>? _replacedEpochs;
    private Dictionary<int, long>? _servedEpochs;

    /// <summary>The image that the records are applied to.</summary>
    public MetadataImage Before { get; } = before;

    /// <summary>The changes of topics; null if there are none.</summary>
    public TopicsDelta? Topics { get; private set; }

    /// <summary>The changes of configurations; null if there are none.</summary>
    public ConfigurationsDelta? Configs { get; private set; }

    private TopicsDelta TopicsDelta => Topics ??= new TopicsDelta(Before.Topics);

    private ConfigurationsDelta ConfigsDelta => Configs ??= new ConfigurationsDelta(Before.Configs);

    /// <summary>The difference between two images, for listeners of an image that was loaded from a snapshot.</summary>
    public static MetadataDelta Between(MetadataImage before, MetadataImage after)
    {
        var delta = new MetadataDelta(before) { _after = after };
        delta.NoteFencedSince(before.Cluster);
        delta.NoteServedSince(MetadataImage.Empty.Cluster);
        delta.TopicsDelta.ReplayDifference(after.Topics);
        delta.ConfigsDelta.ReplayDifference(after.Configs);
        return delta;
    }

    /// <summary>Adds a record to the difference.</summary>
    /// <exception cref="MetadataException">The record contradicts those before it.</exception>
    public void Replay(MetadataRecord record)
    {
        switch (record.Message)
        {
            case TopicRecord topic:
                TopicsDelta.Replay(topic);
                break;
            case PartitionRecord partition:
                TopicsDelta.Touch(partition.TopicId).Replay(partition);
                break;
            case PartitionChangeRecord change:
                TopicsDelta.Touch(change.TopicId).Replay(change);
                break;
            case RemoveTopicRecord remove:
                TopicDelta removed = TopicsDelta.Touch(remove.TopicId);
                ConfigsDelta.Remove(ConfigResource.Topic(removed.Name));
                _after = _after with
                {
                    FirstLeaderEpochs = _after.FirstLeaderEpochs.AfterDeletion(removed.Name, removed.HighestLeaderEpoch),
                    DeletedTopicIds = _after.DeletedTopicIds.With([remove.TopicId]),
                };
                TopicsDelta.Remove(removed);
                break;
            case ClearElrRecord clear:
                TopicsDelta.ClearEligibleLeaderReplicas(clear);
                break;
            case ConfigRecord config:
                ConfigsDelta.Replay(config);
                break;
            default:
                ClusterImage cluster = _after.Cluster;
                NoteReplacedEpoch(record);
                _after = ApplyOther(_after, record);
                NoteFencedSince(cluster);
                NoteServedSince(cluster);
                break;
        }
    }

    /// <summary>The image with the difference.</summary>
    /// <exception cref="MetadataException">The records are incomplete, e.g. a partition is missing between others.</exception>
    public MetadataImage Apply(MetadataProvenance provenance) =>
        _after with { Provenance = provenance, Topics = Topics?.Apply() ?? Before.Topics, Configs = Configs?.Apply() ?? Before.Configs };

    /// <summary>Whether the records fenced a broker, even if later ones unfenced it again.</summary>
    internal bool HasFenced(int brokerId) => _fenced?.Contains(brokerId) == true;

    /// <summary>The epoch of the process that a broker's last registration among the records has replaced; null if there is none.</summary>
    internal long? ReplacedEpochOf(int brokerId) => _replacedEpochs?.TryGetValue(brokerId, out long epoch) == true ? epoch : null;

    /// <summary>The last epoch in which a broker may have been unfenced, according to the records; null if they show none.</summary>
    internal long? ServedEpochOf(int brokerId) => _servedEpochs?.TryGetValue(brokerId, out long epoch) == true ? epoch : null;

    // A broker's first registration may come from a snapshot, which does not tell whether it was unfenced before.
    private void NoteServedSince(ClusterImage earlier)
    {
        if (ReferenceEquals(earlier, _after.Cluster))
        {
            return;
        }
        foreach (BrokerRegistration broker in _after.Cluster.Brokers.Values)
        {
            if (!broker.Fenced || !earlier.TryGetBroker(broker.Id, out _))
            {
                _servedEpochs ??= [];
                _servedEpochs[broker.Id] = broker.Epoch;
            }
        }
    }

    private void NoteReplacedEpoch(MetadataRecord record)
    {
        if (record.Message is RegisterBrokerRecord next && _after.Cluster.TryGetBroker(next.BrokerId, out BrokerRegistration? former) && former.Epoch != next.BrokerEpoch)
        {
            _replacedEpochs ??= [];
            _replacedEpochs[next.BrokerId] = former.Epoch;
        }
    }

    private void NoteFencedSince(ClusterImage earlier)
    {
        if (ReferenceEquals(earlier, _after.Cluster))
        {
            return;
        }
        foreach (BrokerRegistration broker in earlier.Brokers.Values)
        {
            if (!broker.Fenced && _after.Cluster.BrokerInEpoch(broker.Id, broker.Epoch) is { Fenced: true })
            {
                _fenced ??= [];
                _fenced.Add(broker.Id);
            }
        }
    }

    private static MetadataImage ApplyOther(MetadataImage image, MetadataRecord record) => record.Message switch
    {
        FeatureLevelRecord feature => image with { Features = image.Features.Apply(feature) },
        ProducerIdsRecord producerIds => image with { NextProducerId = producerIds.NextProducerId },
        NoOpRecord noOp => image with { FirstLeaderEpochs = image.FirstLeaderEpochs.Apply(noOp), DeletedTopicIds = image.DeletedTopicIds.With(noOp.DeletedTopicIds) },
        ZkMigrationStateRecord or BeginTransactionRecord or EndTransactionRecord or AbortTransactionRecord => image,
        _ => image with
        {
            Cluster = image.Cluster.Apply(record.Message),
            Retained = image.Retained.Apply(record),
            AccessRules = image.AccessRules.Apply(record.Message),
        },
    };
}
