namespace Compat.Brokers.Configuration.Description;

/// <summary>Where a value comes from, with the numbers of DescribeConfigs.</summary>
internal enum ConfigSource : sbyte
{
    /// <summary>A topic override.</summary>
    Topic = 1,

    /// <summary>A dynamic value for this broker.</summary>
    DynamicBroker = 2,

    /// <summary>A dynamic default for all brokers.</summary>
    DynamicDefaultBroker = 3,

    /// <summary>A startup value.</summary>
    StaticBroker = 4,

    /// <summary>The default value.</summary>
    Default = 5,

    /// <summary>The level of a logger.</summary>
    BrokerLogger = 6,

    /// <summary>A value of a client-metrics subscription.</summary>
    ClientMetrics = 7,

    /// <summary>A group override.</summary>
    Group = 8,
}
