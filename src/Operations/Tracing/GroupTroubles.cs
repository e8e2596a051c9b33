using System.Text.Json;
using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Operations.Tracing;

/// <summary>The crash loops and stalls that the console's overview has. Offsets alone cannot tell a stuck group from a slow one.</summary>
internal static class GroupTroubles
{
    /// <summary>The message for each such group; none from Apache Kafka, or from a broker without a console.</summary>
    public static async Task<Dictionary<string, string>> ReadAsync(KafkaClient client, CancellationToken cancellation)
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

        Dictionary<string, string> troubles = [];
        if (response.Overview.IsEmpty)
        {
            return troubles;
        }

        using JsonDocument overview = JsonDocument.Parse(response.Overview);
        foreach (JsonElement problem in overview.RootElement.GetProperty("problems").EnumerateArray())
        {
            bool isStuck = TextOf(problem, "code") is "crash-loop" or "stalled" or "poll-timeout" or "blocked";
            if (isStuck && TextOf(problem, "link").Split('/', '?') is ["groups", var group, ..])
            {
                troubles.TryAdd(Uri.UnescapeDataString(group), TextOf(problem, "message"));
            }
        }

        return troubles;
    }

    private static string TextOf(JsonElement problem, string name) => problem.TryGetProperty(name, out JsonElement text) ? text.GetString() ?? "" : "";
}
