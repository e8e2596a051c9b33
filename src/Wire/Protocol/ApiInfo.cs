using System.Collections.Immutable;

namespace Compat.Wire;

/// <summary>The listeners that serve an API.</summary>
[Flags]
public enum ApiListeners
{
    /// <summary>Listeners of brokers.</summary>
    Broker = 1,

    /// <summary>Listeners of controllers.</summary>
    Controller = 2,
}

/// <summary>The protocol's definition of an API.</summary>
/// <param name="Key">The API's key.</param>
/// <param name="MinVersion">The first version with a schema.</param>
/// <param name="MaxVersion">The last version with a schema, which may be one that still changes.</param>
/// <param name="AdvertisedMin">The first version that ApiVersions advertises by default.</param>
/// <param name="FirstFlexibleRequest">The first version with a flexible request; <see cref="short.MaxValue"/> for none.</param>
/// <param name="FirstFlexibleResponse">The first version with a flexible response; <see cref="short.MaxValue"/> for none.</param>
/// <param name="IsLatestUnstable">True when the last version may still change and is not advertised.</param>
/// <param name="Listeners">The listeners that serve it.</param>
/// <param name="IsForwarded">True if every broker accepts it and forwards it to the active controller (KIP-590).</param>
/// <param name="Permissions">
/// The permissions that Kafka's authorizer checks. If two are alternatives, such as Create on the cluster and on the topic, one is enough.
/// </param>
public readonly record struct ApiInfo(
    ApiKey Key,
    short MinVersion,
    short MaxVersion,
    short AdvertisedMin,
    short FirstFlexibleRequest,
    short FirstFlexibleResponse,
    bool IsLatestUnstable,
    ApiListeners Listeners,
    bool IsForwarded,
    ImmutableArray<Permission> Permissions)
{
    /// <summary>The first version that Kafka 4 serves (KIP-896). Our client and our brokers send no earlier one.</summary>
    public short FirstCurrentVersion { get; init; }

    /// <summary>The last stable version, which is the last that ApiVersions advertises.</summary>
    public short LatestStableVersion => IsLatestUnstable ? (short)(MaxVersion - 1) : MaxVersion;

    /// <summary>True if the API only reads state.</summary>
    public bool OnlyDescribes => Permissions.All(permission => permission.Operation is AclOperation.Describe or AclOperation.DescribeConfigs);
}
