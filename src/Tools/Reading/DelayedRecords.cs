using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Tools.Configs;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Reading;

/// <summary>Finds the records that <c>delivery.delay.ms</c> still hides from consumers.</summary>
internal static class DelayedRecords
{
    public const string Setting = "delivery.delay.ms";

    /// <summary>The number of offsets after the visible ends, for each topic that has some and a delay.</summary>
    public static async Task<Dictionary<string, long>> CountAsync(
        KafkaClient client, Dictionary<TopicPartition, long> ends, CancellationToken cancellation)
    {
        Dictionary<string, long> hidden = [];
        AvailableOffsets logEnds = await AvailableOffsets.ReadLogEndsAsync(client, ends.Keys, cancellation);
        foreach ((TopicPartition partition, long end) in ends)
        {
            long count = logEnds.Offsets.GetValueOrDefault(partition) - end;
            if (count > 0)
            {
                hidden[partition.Topic] = hidden.GetValueOrDefault(partition.Topic) + count;
            }
        }

        if (hidden.Count == 0)
        {
            return hidden;
        }

        // In other topics, these records are only new or not yet replicated.
        DescribeConfigsRequest request = ConfigRequests.OfTopics(hidden.Keys);
        request.Resources.ForEach(resource => resource.ConfigurationKeys = [Setting]);
        try
        {
            var response = await client.SendOnceAsync(Destination.Any, client.Request(request), errorOf: null, cancellation);
            return response.Results
                .Where(result => result.Configs.Exists(setting => setting is { Name: Setting, Value: not (null or "-1") }))
                .ToDictionary(result => result.ResourceName, result => hidden.GetValueOrDefault(result.ResourceName));
        }
        catch (KafkaException)
        {
            // Reading must also work with a service that lacks DescribeConfigs.
            return [];
        }
    }
}
