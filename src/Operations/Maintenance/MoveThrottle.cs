using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Wire;

namespace Compat.Operations.Maintenance;

/// <summary>The brokers that have a partition, and those that copy it.</summary>
internal sealed record Transfer(TopicPartition Partition, List<int> Sources, List<int> Targets);

/// <summary>The settings that limit the traffic of reassignments.</summary>
internal static class MoveThrottle
{
    public const string LeaderRate = "leader.replication.throttled.rate";
    public const string FollowerRate = "follower.replication.throttled.rate";
    public const string LeaderReplicas = "leader.replication.throttled.replicas";
    public const string FollowerReplicas = "follower.replication.throttled.replicas";

    public static bool IsTopicSetting(string name) => name is LeaderReplicas or FollowerReplicas;

    /// <summary>The settings of a topic with these transfers.</summary>
    public static Dictionary<string, string> SettingsOf(IEnumerable<Transfer> topic)
    {
        return new() { [LeaderReplicas] = Format(each => each.Sources), [FollowerReplicas] = Format(each => each.Targets) };

        string Format(Func<Transfer, List<int>> brokers) =>
            string.Join(',', topic.SelectMany(each => brokers(each).Select(broker => $"{each.Partition.Partition}:{broker}")).Sorted());
    }

    /// <summary>The topics come first, because their settings tell a later run that there are rates to clear.</summary>
    public static async Task SetAsync(MaintenanceContext context, ClusterLayout layout, List<Transfer> transfers, long rate)
    {
        IEnumerable<SettingsChange> topics = transfers.GroupBy(each => each.Partition.Topic)
            .Select(topic => new SettingsChange(topic.Key, SettingsOf(topic).ToDictionary(setting => setting.Key, string? (setting) => setting.Value)));
        await ResourceSettings.AlterAsync(context, SettingOwner.Topic, topics);
        await SetRatesAsync(context, layout, $"{rate}");
    }

    /// <summary>Removes the throttles of reassignments, also those of an interrupted run. A topic that throttles all its replicas stays.</summary>
    public static async Task ClearAsync(MaintenanceContext context, ClusterLayout layout)
    {
        IEnumerable<string> names = layout.Partitions.Select(each => each.Partition.Topic).Distinct();
        var settings = await ResourceSettings.ReadAsync(context, SettingOwner.Topic, names, [LeaderReplicas, FollowerReplicas]);
        List<SettingsChange> topics =
        [
            .. settings.Where(topic => topic.Value.Exists(setting => setting.Value is not (null or "" or "*")))
                .Select(topic => new SettingsChange(topic.Key, new() { [LeaderReplicas] = null, [FollowerReplicas] = null })),
        ];
        if (topics.Count > 0)
        {
            await SetRatesAsync(context, layout, rate: null);
            await ResourceSettings.AlterAsync(context, SettingOwner.Topic, topics);
        }
    }

    private static Task SetRatesAsync(MaintenanceContext context, ClusterLayout layout, string? rate) => ResourceSettings.AlterAsync(
        context, SettingOwner.Broker, layout.Running.Select(broker => new SettingsChange($"{broker.Id}", new() { [LeaderRate] = rate, [FollowerRate] = rate })));
}
