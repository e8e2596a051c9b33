using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// ListConfigResources: lists the resources that can have settings (KIP-1142). v0 lists client-metrics subscriptions. v1 lists
/// the requested types, or all types for an empty list. An unknown type gets UNSUPPORTED_VERSION.
/// </summary>
internal sealed class ListConfigResourcesHandler(Func<MetadataImage> currentImage)
    : ApiHandler<ListConfigResourcesRequest, ListConfigResourcesResponse>(ListConfigResourcesRequest.UpToV1)
{
    private static readonly ConfigResourceType[] Types =
        [ConfigResourceType.Group, ConfigResourceType.ClientMetrics, ConfigResourceType.BrokerLogger, ConfigResourceType.Broker, ConfigResourceType.Topic];

    public override ValueTask<ListConfigResourcesResponse?> HandleAsync(ListConfigResourcesRequest request, RequestContext context)
    {
        ConfigResourceType[] asked = context.ApiVersion == 0 ? [ConfigResourceType.ClientMetrics]
            : request.ResourceTypes.Count == 0 ? Types
            : [.. request.ResourceTypes.Select(type => (ConfigResourceType)type)];
        MetadataImage image = currentImage();
        ListConfigResourcesResponse response = asked.Except(Types).Any()
            ? new() { ErrorCode = ErrorCode.UnsupportedVersion }
            : new() { ConfigResources = [.. Types.Where(asked.Contains).SelectMany(type => List(type, image))] };
        return ValueTask.FromResult<ListConfigResourcesResponse?>(response);
    }

    private static IEnumerable<ListConfigResourcesResponse.ConfigResource> List(ConfigResourceType type, MetadataImage image)
    {
        IEnumerable<string> names = type switch
        {
            ConfigResourceType.Topic => image.Topics.ByName.Keys,
            ConfigResourceType.Broker or ConfigResourceType.BrokerLogger =>
                image.Cluster.Brokers.Values.Where(broker => !broker.Fenced).Select(broker => ConfigResource.Broker(broker.Id).Name),
            _ => image.Configs.ByResource.Keys.Where(resource => resource.Type == type).Select(resource => resource.Name),
        };
        return names.Order(StringComparer.Ordinal).Select(name => new ListConfigResourcesResponse.ConfigResource { ResourceName = name, ResourceType = (sbyte)type });
    }
}
