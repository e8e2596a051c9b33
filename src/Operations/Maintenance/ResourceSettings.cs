using System.Globalization;
using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;

using Setting = Compat.Wire.Messages.DescribeConfigsResponse.DescribeConfigsResourceResult;

namespace Compat.Operations.Maintenance;

/// <summary>The kinds of resources with settings, numbered as in requests.</summary>
internal enum SettingOwner : sbyte
{
    Topic = 2,
    Broker = 4,
    Group = 32,
}

/// <summary>New values of one resource's settings. Null removes a value.</summary>
internal sealed record SettingsChange(string Name, Dictionary<string, string?> Values);

/// <summary>Reads and changes the settings of many topics or groups, or of a broker. The broker with an empty name stands for all.</summary>
internal static class ResourceSettings
{
    private const int ResourcesPerRequest = 200;
    private const sbyte SetOperation = 0;
    private const sbyte DeleteOperation = 1;

    // The sources DYNAMIC_TOPIC_CONFIG, DYNAMIC_DEFAULT_BROKER_CONFIG and DYNAMIC_GROUP_CONFIG.
    private const sbyte OfTopic = 1;
    private const sbyte OfAllBrokers = 3;
    private const sbyte OfGroup = 8;

    /// <summary>The settings by resource. It leaves out a topic that has been deleted.</summary>
    public static async Task<Dictionary<string, List<Setting>>> ReadAsync(
        MaintenanceContext context, SettingOwner owner, IEnumerable<string> names, List<string>? keys = null)
    {
        Dictionary<string, List<Setting>> settings = [];
        foreach (string[] chunk in names.Chunk(ResourcesPerRequest))
        {
            var request = new DescribeConfigsRequest();
            request.Resources.AddRange(chunk.Select(name =>
                new DescribeConfigsRequest.DescribeConfigsResource { ResourceType = (sbyte)owner, ResourceName = name, ConfigurationKeys = keys }));
            DescribeConfigsResponse response = await context.Client.SendAsync(Destination.Any, request, context.Cancellation);
            foreach (DescribeConfigsResponse.DescribeConfigsResult result in response.Results.Where(result => result.ErrorCode != ErrorCode.UnknownTopicOrPartition))
            {
                KafkaException.ThrowIfError(result.ErrorCode, $"the settings of {NameOf(owner, result.ResourceName)}", result.ErrorMessage);
                settings[result.ResourceName] = result.Configs;
            }
        }

        return settings;
    }

    /// <summary>The values that were set on the resource itself, without secrets and without the throttles of reassignments.</summary>
    public static Dictionary<string, string> OwnOf(SettingOwner owner, IEnumerable<Setting> settings)
    {
        sbyte source = owner switch
        {
            SettingOwner.Topic => OfTopic,
            SettingOwner.Broker => OfAllBrokers,
            _ => OfGroup,
        };
        return settings
            .Where(setting => setting.ConfigSource == source && setting.Value is not null && !MoveThrottle.IsTopicSetting(setting.Name))
            .ToDictionary(setting => setting.Name, setting => setting.Value!);
    }

    public static async Task AlterAsync(MaintenanceContext context, SettingOwner owner, IEnumerable<SettingsChange> changes, bool onlyValidates = false)
    {
        foreach (SettingsChange[] chunk in changes.Chunk(owner == SettingOwner.Broker ? 1 : ResourcesPerRequest))
        {
            // A broker validates its own settings.
            Destination to = owner == SettingOwner.Broker && chunk[0].Name.Length > 0
                ? new Destination.Broker(int.Parse(chunk[0].Name, CultureInfo.InvariantCulture))
                : Destination.Controller;
            var request = new IncrementalAlterConfigsRequest { ValidateOnly = onlyValidates, Resources = [.. chunk.Select(change => Describe(owner, change))] };
            IncrementalAlterConfigsResponse response = await context.Client.SendAsync(to, request, context.Cancellation);
            foreach (var result in response.Responses.Where(result => result.ErrorCode != ErrorCode.UnknownTopicOrPartition))
            {
                KafkaException.ThrowIfError(result.ErrorCode, $"the settings of {NameOf(owner, result.ResourceName)}", result.ErrorMessage);
            }
        }
    }

    public static string NameOf(SettingOwner owner, string name) => owner switch
    {
        SettingOwner.Topic => $"topic {name}",
        SettingOwner.Group => $"group {name}",
        _ => name.Length == 0 ? "the cluster" : $"broker {name}",
    };

    private static IncrementalAlterConfigsRequest.AlterConfigsResource Describe(SettingOwner owner, SettingsChange change) => new()
    {
        ResourceType = (sbyte)owner,
        ResourceName = change.Name,
        Configs =
        [
            .. change.Values.Select(setting => new IncrementalAlterConfigsRequest.AlterableConfig
            {
                Name = setting.Key,
                ConfigOperation = setting.Value is null ? DeleteOperation : SetOperation,
                Value = setting.Value,
            }),
        ],
    };
}
