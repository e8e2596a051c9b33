using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>Converts an image into the records that recreate it.</summary>
internal static class ImageWriter
{
    public static IEnumerable<MetadataRecord> Records(MetadataImage image) => Features(image.Features)
        .Concat(image.Cluster.Brokers.Values.Select(broker => broker.ToRecord(image.Features.EffectiveMetadataVersion)))
        .Concat(image.Cluster.Controllers.Values.Select(controller => new MetadataRecord(controller, 0)))
        .Concat(Topics(image))
        .Concat(Configs(image.Configs))
        .Concat(image.Configs.TopicsWithDefaultMinimum.Keys.Order(StringComparer.Ordinal).Select(ConfigurationsImage.DefaultMinimumRecord))
        .Concat(ProducerIds(image.NextProducerId))
        .Concat(image.Retained.Records)
        .Concat(image.FirstLeaderEpochs.ToRecords())
        .Concat(image.DeletedTopicIds.ToRecords());

    private static IEnumerable<MetadataRecord> Features(FeaturesImage features)
    {
        if (features.MetadataVersion is { } version)
        {
            yield return FeatureCatalog.ToRecord(MetadataVersion.FeatureName, version.Level);
        }
        foreach ((string name, short level) in features.Finalized)
        {
            yield return FeatureCatalog.ToRecord(name, level);
        }
    }

    private static IEnumerable<MetadataRecord> Topics(MetadataImage image)
    {
        foreach (TopicImage topic in image.Topics.ById.Values.OrderBy(topic => topic.Name, StringComparer.Ordinal))
        {
            yield return new MetadataRecord(new TopicRecord { Name = topic.Name, TopicId = topic.Id, LoadedAtMs = topic.LoadedAtMs }, 0);
            for (int i = 0; i < topic.Partitions.Length; i++)
            {
                yield return topic.Partitions[i].ToRecord(topic.Id, i, image.Features.EffectiveMetadataVersion);
            }
        }
    }

    private static IEnumerable<MetadataRecord> Configs(ConfigurationsImage configs) =>
        from entry in configs.ByResource
        orderby entry.Key.Type, entry.Key.Name
        from value in entry.Value
        select entry.Key.ToRecord(value.Key, value.Value, configs.IsClusterMinimumExplicit);

    private static IEnumerable<MetadataRecord> ProducerIds(long next) =>
        next > 0 ? [new MetadataRecord(new ProducerIdsRecord { BrokerId = -1, BrokerEpoch = -1, NextProducerId = next }, 0)] : [];
}
