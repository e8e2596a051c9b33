using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Versions;

/// <summary>The API versions of one broker or controller, in Kafka's layout.</summary>
internal static class NodeVersions
{
    public static string Describe(string host, int port, int id, string? rack) => $"{host}:{port} (id: {id} rack: {rack ?? "null"} isFenced: false)";

    /// <summary>Asks the node once, and prints its versions or its error. Returns whether it answered.</summary>
    public static async Task<bool> PrintAsync(ToolRun run, KafkaClient client, int id, string host, int port, string? rack)
    {
        Dictionary<string, object?> json = new() { ["id"] = id, ["host"] = host, ["port"] = port, ["rack"] = rack };
        List<ApiVersionsResponse.ApiVersion> served;
        try
        {
            var request = new ApiVersionsRequest { ClientSoftwareName = KafkaClient.SoftwareName, ClientSoftwareVersion = run.Context.Version };
            served = (await client.SendOnceAsync(new Destination.Broker(id), client.Request(request))).ApiKeys;
        }
        catch (KafkaException e)
        {
            json["error"] = e.Message;
            run.Print($"{Describe(host, port, id, rack)} -> ERROR: {JavaText.ExceptionOf(e.Error)}: {e.Message}", json);
            return false;
        }

        List<int> keys = [.. served.Select(api => (int)api.ApiKey)];
        foreach (ApiInfo api in ApiCatalog.All)
        {
            if (api.Listeners.HasFlag(ApiListeners.Broker) && api.LatestStableVersion >= api.MinVersion && !keys.Contains((int)api.Key))
            {
                keys.Add((int)api.Key);
            }
        }

        keys.Sort();
        json["apis"] = served.OrderBy(api => (int)api.ApiKey)
            .Select(api => new Dictionary<string, object?> { ["name"] = NameOf(api.ApiKey), ["key"] = api.ApiKey, ["minVersion"] = api.MinVersion, ["maxVersion"] = api.MaxVersion });
        IEnumerable<string> lines = keys.Select(key => $"\t{NameOf(key)}({key}): {RangeOf(served.Find(api => api.ApiKey == key))}");
        run.Print($"{Describe(host, port, id, rack)} -> (\n{string.Join(",\n", lines)}\n)", json);
        return true;
    }

    private static string NameOf(int key) => ApiCatalog.TryGet((ApiKey)key, out ApiInfo api) ? api.Key.ToString() : "UNKNOWN";

    private static string RangeOf(ApiVersionsResponse.ApiVersion? served)
    {
        if (served is null)
        {
            return "UNSUPPORTED";
        }

        string range = served.MaxVersion == served.MinVersion ? $"{served.MinVersion}" : $"{served.MinVersion} to {served.MaxVersion}";
        return ApiCatalog.TryGet((ApiKey)served.ApiKey, out ApiInfo own) ? $"{range} [{UsabilityOf(served, own)}]" : range;
    }

    private static string UsabilityOf(ApiVersionsResponse.ApiVersion served, ApiInfo own)
    {
        if (own.LatestStableVersion < served.MinVersion)
        {
            return "unusable: node too new";
        }

        return own.FirstCurrentVersion > served.MaxVersion ? "unusable: node too old" : $"usable: {Math.Min(own.LatestStableVersion, served.MaxVersion)}";
    }
}
