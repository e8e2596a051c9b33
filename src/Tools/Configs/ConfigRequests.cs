using Compat.Client.Cluster;
using Compat.Replication.Metadata;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;
using Setting = Compat.Wire.Messages.DescribeConfigsResponse.DescribeConfigsResourceResult;

namespace Compat.Tools.Configs;

/// <summary>Reads and changes the settings of topics, brokers, loggers, groups and metric subscriptions.</summary>
internal static class ConfigRequests
{
    private const sbyte SetOperation = 0;
    private const sbyte DeleteOperation = 1;

    /// <summary>All settings of a resource, sorted by name.</summary>
    public static async Task<List<Setting>> DescribeAsync(ToolRun run, KafkaClient client, ConfigResource resource)
    {
        run.Call = "describeConfigs";
        var request = new DescribeConfigsRequest { IncludeSynonyms = true };
        request.Resources.Add(new() { ResourceType = (sbyte)resource.Type, ResourceName = resource.Name, ConfigurationKeys = null });
        DescribeConfigsResponse response = await client.SendAsync(NodeOf(resource) ?? Destination.Any, request);
        response.Results.ForEach(result => ToolException.ThrowIfError(result.ErrorCode, result.ErrorMessage));
        return [.. response.Results.SelectMany(result => result.Configs).OrderBy(setting => setting.Name, StringComparer.Ordinal)];
    }

    /// <summary>The request for all settings of some topics.</summary>
    public static DescribeConfigsRequest OfTopics(IEnumerable<string> names) => new()
    {
        Resources = [.. names.Select(name => new DescribeConfigsRequest.DescribeConfigsResource { ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = name, ConfigurationKeys = null })],
    };

    /// <summary>Whether a setting was set on the resource itself while the cluster ran.</summary>
    public static bool IsDynamic(ConfigResource resource, Setting setting) => resource.Type == ConfigResourceType.BrokerLogger || SourceName(setting.ConfigSource) == resource.Type switch
    {
        ConfigResourceType.Topic => "DYNAMIC_TOPIC_CONFIG",
        ConfigResourceType.Broker => resource.Name.Length == 0 ? "DYNAMIC_DEFAULT_BROKER_CONFIG" : "DYNAMIC_BROKER_CONFIG",
        ConfigResourceType.ClientMetrics => "DYNAMIC_CLIENT_METRICS_CONFIG",
        _ => "DYNAMIC_GROUP_CONFIG",
    };

    public static string SourceName(sbyte source) => source switch
    {
        1 => "DYNAMIC_TOPIC_CONFIG",
        2 => "DYNAMIC_BROKER_CONFIG",
        3 => "DYNAMIC_DEFAULT_BROKER_CONFIG",
        4 => "STATIC_BROKER_CONFIG",
        5 => "DEFAULT_CONFIG",
        6 => "DYNAMIC_BROKER_LOGGER_CONFIG",
        7 => "DYNAMIC_CLIENT_METRICS_CONFIG",
        8 => "DYNAMIC_GROUP_CONFIG",
        _ => "UNKNOWN",
    };

    /// <summary>Sets and deletes settings in one request.</summary>
    public static async Task AlterAsync(ToolRun run, KafkaClient client, ConfigResource resource, Dictionary<string, string> added, IReadOnlyList<string> deleted)
    {
        run.Call = "incrementalAlterConfigs";
        var change = new IncrementalAlterConfigsRequest.AlterConfigsResource { ResourceType = (sbyte)resource.Type, ResourceName = resource.Name };
        change.Configs.AddRange(deleted.Select(name => new IncrementalAlterConfigsRequest.AlterableConfig { Name = name, ConfigOperation = DeleteOperation, Value = "" }));
        change.Configs.AddRange(added.Select(each => new IncrementalAlterConfigsRequest.AlterableConfig { Name = each.Key, ConfigOperation = SetOperation, Value = each.Value }));

        // A broker validates its own settings. Among controllers, only the active one stores them.
        Destination? node = client.TalksToControllers() && resource.Type == ConfigResourceType.Broker ? null : NodeOf(resource);
        try
        {
            IncrementalAlterConfigsResponse response = await client.SendAsync(node ?? Destination.Controller, new IncrementalAlterConfigsRequest { Resources = [change] });
            response.Responses.ForEach(result => ToolException.ThrowIfError(result.ErrorCode, result.ErrorMessage));
        }
        catch (KafkaException e) when (e.Error == ErrorCode.UnsupportedVersion)
        {
            await ReplaceAsync(run, client, resource, added, deleted);
        }
    }

    /// <summary>The sorted names of the groups or metric subscriptions that have settings.</summary>
    public static async Task<List<string>> ListAsync(ToolRun run, KafkaClient client, ConfigResourceType type)
    {
        // Version 0 lists only metric subscriptions.
        run.Call = "listConfigResources";
        ListConfigResourcesResponse response = await client.SendAsync(Destination.Any, client.Request(
            ApiKey.ListConfigResources,
            version => new ListConfigResourcesRequest { ResourceTypes = version == 0 ? [] : [(sbyte)type] },
            minVersion: (short)(type == ConfigResourceType.ClientMetrics ? 0 : 1)));
        ToolException.ThrowIfError(response.ErrorCode);
        return response.ConfigResources.Select(resource => resource.ResourceName).Sorted();
    }

    /// <summary>Brokers before Kafka 2.3 can only replace all settings of a resource.</summary>
    private static async Task ReplaceAsync(ToolRun run, KafkaClient client, ConfigResource resource, Dictionary<string, string> added, IReadOnlyList<string> deleted)
    {
        List<Setting> kept = (await DescribeAsync(run, client, resource)).FindAll(each => IsDynamic(resource, each) && !added.ContainsKey(each.Name) && !deleted.Contains(each.Name));
        if (kept.FindAll(setting => setting.IsSensitive) is [_, ..] unreadable)
        {
            throw new ToolException($"All sensitive broker config entries must be specified for --alter, missing entries: {string.Join(',', unreadable.Select(setting => setting.Name))}");
        }

        var change = new AlterConfigsRequest.AlterConfigsResource { ResourceType = (sbyte)resource.Type, ResourceName = resource.Name };
        change.Configs.AddRange(kept.Select(each => new AlterConfigsRequest.AlterableConfig { Name = each.Name, Value = each.Value }));
        change.Configs.AddRange(added.Select(each => new AlterConfigsRequest.AlterableConfig { Name = each.Key, Value = each.Value }));
        run.Call = "alterConfigs";
        AlterConfigsResponse response = await client.SendAsync(NodeOf(resource) ?? Destination.Controller, new AlterConfigsRequest { Resources = [change] });
        response.Responses.ForEach(result => ToolException.ThrowIfError(result.ErrorCode, result.ErrorMessage));
    }

    private static Destination.Broker? NodeOf(ConfigResource resource) =>
        resource is { Type: ConfigResourceType.Broker or ConfigResourceType.BrokerLogger, Name.Length: > 0 } ? new(JavaText.ParseInt(resource.Name)) : null;
}
