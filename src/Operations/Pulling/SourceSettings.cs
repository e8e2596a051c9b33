using Compat.Client.Cluster;
using Compat.Operations.States;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Operations.Pulling;

/// <summary>Copies the topics' own settings, and those defaults of the source's brokers that change what clients see.</summary>
internal static class SourceSettings
{
    private const sbyte TopicResource = 2;
    private const sbyte TopicSource = 1;
    private const int TopicsPerRequest = 500;

    /// <summary>The first version of DescribeConfigs that tells a topic's own settings from the broker's.</summary>
    private const short FirstWithSource = 1;

    /// <summary>Adds the settings to the topics, and returns the lines for the summary.</summary>
    public static async Task<List<string>> ReadAsync(PullContext context, KafkaClient client, List<SavedTopic> topics)
    {
        HashSet<string> inherited = [];
        foreach (SavedTopic[] chunk in topics.Chunk(TopicsPerRequest))
        {
            Dictionary<string, SavedTopic> byName = chunk.ToDictionary(topic => topic.Name);
            var request = client.Request(RequestFor(byName.Keys), FirstWithSource);
            DescribeConfigsResponse response = await client.SendAsync(Destination.Any, request, errorOf: null, context.Cancellation);
            foreach (DescribeConfigsResponse.DescribeConfigsResult result in response.Results)
            {
                if (result.ErrorCode != ErrorCode.None)
                {
                    // The right to read a topic does not include this one.
                    string cause = result.ErrorCode.Message();
                    context.Warn($"the settings of {result.ResourceName} are left out, because DescribeConfigs failed: {cause}");
                }
                else if (byName.TryGetValue(result.ResourceName, out SavedTopic? topic))
                {
                    result.Configs.ForEach(setting => Keep(setting, topic, inherited));
                }
            }
        }

        string list = string.Join(", ", inherited.Order(StringComparer.Ordinal));
        return inherited.Count == 0 ? [] : [$"These defaults of the source's brokers became topic settings: {list}"];
    }

    private static DescribeConfigsRequest RequestFor(IEnumerable<string> topics)
    {
        var request = new DescribeConfigsRequest();
        foreach (string topic in topics)
        {
            request.Resources.Add(new() { ResourceType = TopicResource, ResourceName = topic, ConfigurationKeys = null });
        }

        return request;
    }

    private static void Keep(DescribeConfigsResponse.DescribeConfigsResourceResult setting, SavedTopic topic, HashSet<string> inherited)
    {
        // Throttles name the source's nodes, and its replicas may stand in for flushes.
        bool isOfSource = setting.Name.EndsWith(".throttled.replicas", StringComparison.Ordinal) || setting.Name is "flush.messages" or "flush.ms";
        if (setting.IsSensitive || setting.Value is null || isOfSource)
        {
            return;
        }

        if (setting.ConfigSource == TopicSource)
        {
            topic.Settings[setting.Name] = setting.Value;
        }
        else if (BrokerDefaults.IsKept(setting.Name, setting.Value))
        {
            topic.Settings[setting.Name] = setting.Value;
            inherited.Add($"{setting.Name}={setting.Value}");
        }
    }
}
