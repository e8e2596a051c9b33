using System.Globalization;
using System.Text.Json;
using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Operations.Tracing;

/// <summary>The crash loops and stalls that the console's overview has. Offsets alone cannot tell a stuck group from a slow one.</summary>
internal static class GroupTroubles
{
    /// <summary>The message for each partition that such a problem names; none from Apache Kafka, or from a broker without a console.</summary>
    public static async Task<Dictionary<(string Group, TopicPartition), string>> ReadAsync(KafkaClient client, CancellationToken cancellation)
    {
        DiagnoseResponse response;
        try
        {
            response = await client.SendAsync(Destination.Any, new DiagnoseRequest { WantsOverview = true }, cancellation);
        }
        catch (KafkaException e) when (e.Error == ErrorCode.UnsupportedVersion)
        {
            return [];
        }

        Dictionary<(string, TopicPartition), string> troubles = [];
        if (response.Overview.IsEmpty)
        {
            return troubles;
        }

        using JsonDocument overview = JsonDocument.Parse(response.Overview);
        foreach (JsonElement problem in overview.RootElement.GetProperty("problems").EnumerateArray())
        {
            bool isStuck = TextOf(problem, "code") is "crash-loop" or "stalled" or "poll-timeout";
            if (!isStuck || TextOf(problem, "link").Split('/', '?') is not ["groups", var group, ..])
            {
                continue;
            }

            foreach (TopicPartition partition in PartitionsOf(problem))
            {
                troubles.TryAdd((Uri.UnescapeDataString(group), partition), TextOf(problem, "message"));
            }
        }

        return troubles;
    }

    /// <summary>A problem links to each record that it names.</summary>
    private static IEnumerable<TopicPartition> PartitionsOf(JsonElement problem)
    {
        foreach (JsonElement name in problem.GetProperty("names").EnumerateArray())
        {
            if (TextOf(name, "link").Split('/') is ["topics", var topic, var index, _]
                && int.TryParse(index, CultureInfo.InvariantCulture, out int partition))
            {
                yield return new TopicPartition(topic, partition);
            }
        }
    }

    private static string TextOf(JsonElement item, string name) => item.TryGetProperty(name, out JsonElement text) ? text.GetString() ?? "" : "";
}
