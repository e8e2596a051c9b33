namespace Compat.Replication.Metadata;

/// <summary>The cluster metadata at one offset of the metadata log. It is immutable, so a reader gets a consistent view without a lock or an allocation.</summary>
public sealed record MetadataImage
{
    /// <summary>The image before the first record.</summary>
    public static MetadataImage Empty { get; } = new();

    /// <summary>Its position in the log.</summary>
    public MetadataProvenance Provenance { get; init; } = MetadataProvenance.Empty;

    /// <summary>Feature levels.</summary>
    public FeaturesImage Features { get; init; } = FeaturesImage.Empty;

    /// <summary>Brokers and controllers.</summary>
    public ClusterImage Cluster { get; init; } = ClusterImage.Empty;

    /// <summary>Topics and partitions.</summary>
    public TopicsImage Topics { get; init; } = TopicsImage.Empty;

    /// <summary>The leader epochs at which new partitions start.</summary>
    public FirstLeaderEpochs FirstLeaderEpochs { get; init; } = FirstLeaderEpochs.None;

    /// <summary>The ids of the topics that were deleted last.</summary>
    internal DeletedTopicIds DeletedTopicIds { get; init; } = DeletedTopicIds.None;

    /// <summary>Configurations.</summary>
    public ConfigurationsImage Configs { get; init; } = ConfigurationsImage.Empty;

    /// <summary>First producer id that was never given to a broker.</summary>
    public long NextProducerId { get; init; }

    /// <summary>The access rules, indexed by resource. <see cref="Retained"/> has their records.</summary>
    public AccessRulesImage AccessRules { get; init; } = AccessRulesImage.Empty;

    /// <summary>Records that are kept whole.</summary>
    public RetainedRecordsImage Retained { get; init; } = RetainedRecordsImage.Empty;

    /// <summary>
    /// The records that recreate the image, in the order of Kafka's snapshots: features first, so that a reader knows
    /// the metadata version. The same image always gives the same records.
    /// </summary>
    public IEnumerable<MetadataRecord> ToRecords() => ImageWriter.Records(this);

    /// <summary>The image after some records, with the same provenance.</summary>
    /// <exception cref="MetadataException">The records contradict the image.</exception>
    internal MetadataImage After(IEnumerable<MetadataRecord> records)
    {
        var delta = new MetadataDelta(this);
        foreach (MetadataRecord record in records)
        {
            delta.Replay(record);
        }
        return delta.Apply(Provenance);
    }
}
