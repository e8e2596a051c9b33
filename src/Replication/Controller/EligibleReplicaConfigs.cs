using System.Globalization;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>
/// The rules for min.insync.replicas under eligible leader replicas (KIP-966). Eligibility depends on it, so all nodes must agree, which excludes per-broker and static
/// values. A change clears the replicas that were eligible under the old value.
/// </summary>
internal static class EligibleReplicaConfigs
{
    /// <summary>The records for enabling the feature. They set a cluster-wide value and remove per-broker values.</summary>
    public static IEnumerable<MetadataRecord> RecordsToEnable(ControllerTurn turn)
    {
        ConfigurationsImage configs = turn.Image.Configs;
        if (!configs.Of(ConfigResource.BrokerDefault).ContainsKey(ConfigurationsImage.MinInsyncReplicasName))
        {
            string value = turn.Options.Log.MinInsyncReplicas.ToString(CultureInfo.InvariantCulture);
            yield return ConfigResource.BrokerDefault.ToRecord(ConfigurationsImage.MinInsyncReplicasName, value);
        }
        foreach ((ConfigResource resource, var values) in configs.ByResource)
        {
            if (IsOfOneBroker(resource) && values.ContainsKey(ConfigurationsImage.MinInsyncReplicasName))
            {
                yield return resource.ToRecord(ConfigurationsImage.MinInsyncReplicasName, null);
            }
        }
    }

    /// <summary>Checks changes of a resource.</summary>
    public static ApiError Check(ControllerTurn turn, ConfigResource resource, IEnumerable<MetadataRecord> changes)
    {
        if (!turn.HasEligibleLeaderReplicas || resource.Type != ConfigResourceType.Broker || FindChange(changes) is not { } change)
        {
            return ApiError.None;
        }
        return IsOfOneBroker(resource)
            ? new ApiError(ErrorCode.InvalidConfig, "Broker-level min.insync.replicas cannot be altered while ELR is enabled.")
            : change.Value is null
                ? new ApiError(ErrorCode.InvalidConfig, "Cluster-level min.insync.replicas cannot be removed while ELR is enabled.")
                : ApiError.None;
    }

    /// <summary>The record that clears the eligible leader replicas, if the changes require it.</summary>
    public static IEnumerable<MetadataRecord> RecordsToFollow(ControllerTurn turn, ConfigResource resource, IEnumerable<MetadataRecord> changes)
    {
        if (turn.HasEligibleLeaderReplicas && FindChange(changes) is { } change && !LeavesSameDefault(turn, resource, change))
        {
            string topic = resource.Type == ConfigResourceType.Topic ? resource.Name : "";
            yield return new MetadataRecord(new ClearElrRecord { TopicName = topic }, 0);
        }
    }

    // Release 0.11.0 stored the default as the topic's own value, which any AlterConfigs removes.
    private static bool LeavesSameDefault(ControllerTurn turn, ConfigResource resource, ConfigRecord change) =>
        resource.Type == ConfigResourceType.Topic
        && change.Value is null
        && turn.MinInsyncReplicas(resource.Name, int.MaxValue) == ConfigurationsImage.DefaultMinimum
        && turn.Image.Topics.TryGet(resource.Name, out TopicImage? topic)
        && DefaultMinimum.AppliesTo(turn, topic.Partitions);

    private static bool IsOfOneBroker(ConfigResource resource) =>
        resource.Type == ConfigResourceType.Broker && resource.Name.Length > 0;

    private static ConfigRecord? FindChange(IEnumerable<MetadataRecord> changes) => changes
        .Select(record => record.Message as ConfigRecord)
        .FirstOrDefault(record => record?.Name == ConfigurationsImage.MinInsyncReplicasName);
}
