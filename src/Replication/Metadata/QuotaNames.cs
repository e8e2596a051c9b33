namespace Compat.Replication.Metadata;

/// <summary>The quotas, as clients name them.</summary>
public static class QuotaNames
{
    /// <summary>Bytes produced per second.</summary>
    public const string Writing = "producer_byte_rate";

    /// <summary>Bytes fetched per second.</summary>
    public const string Reading = "consumer_byte_rate";

    /// <summary>Request handling time, in percent of one thread.</summary>
    public const string ThreadTime = "request_percentage";

    /// <summary>Partitions created or deleted per second.</summary>
    public const string TopicChanges = "controller_mutation_rate";

    /// <summary>Connections opened per second by one address.</summary>
    public const string Connections = "connection_creation_rate";
}
