using Compat.Client.Cluster;
using Compat.Coordination.Groups.Share;
using Compat.Replication.Metadata;
using Compat.Tools.Framework;

namespace Compat.Tools.Configs;

/// <summary>Brokers accept any name for a group's dead-letter topic, and check its prefix only at the first dead letter.</summary>
internal static class DeadLetterCheck
{
    /// <summary>Warns if the settings name a dead-letter topic that the brokers will not write to.</summary>
    public static async Task WarnAsync(ToolRun run, KafkaClient client, Dictionary<string, string> settings)
    {
        if (settings.GetValueOrDefault(ShareGroupConfig.DeadLetterTopicSetting) is not { Length: > 0 } topic)
        {
            return;
        }

        if (await FindPrefixAsync(run, client) is { } prefix && !ShareGroupConfig.HasDeadLetterPrefix(topic, prefix))
        {
            run.Warn($"{topic} will get no dead letters, because its name does not begin with '{prefix}'. "
                + $"Choose another topic, or change the broker setting {ShareGroupConfig.DeadLetterPrefixSetting}.");
        }
    }

    private static async Task<string?> FindPrefixAsync(ToolRun run, KafkaClient client)
    {
        try
        {
            if ((await run.DescribeNodesAsync(client)).Brokers is not [var broker, ..])
            {
                return null;
            }

            var settings = await ConfigRequests.DescribeAsync(run, client, new ConfigResource(ConfigResourceType.Broker, $"{broker.BrokerId}"));
            return settings.Find(setting => setting.Name == ShareGroupConfig.DeadLetterPrefixSetting)?.Value;
        }
        catch (Exception e) when (e is ToolException or KafkaException)
        {
            // The change has succeeded, and it needs no permission on the cluster.
            return null;
        }
    }
}
