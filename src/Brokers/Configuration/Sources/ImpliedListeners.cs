using System.Net;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration.Sources;

/// <summary>
/// The listeners of a broker that has only advertised.listeners. Kafka binds all addresses. Outside a container, this broker binds
/// only the loopback interface for an advertised loopback address, because no client on another machine could use that listener.
/// </summary>
public static class ImpliedListeners
{
    private const string Localhost = "localhost";

    /// <summary>The value of <c>listeners</c>.</summary>
    /// <param name="advertised">The value of advertised.listeners.</param>
    /// <param name="isFromEnvironment">Whether to use the advertised ports, like Apache's image, instead of 9092, like Kafka.</param>
    /// <param name="isContainer">Whether clients arrive through published ports.</param>
    public static string For(string advertised, bool isFromEnvironment, bool isContainer)
    {
        List<string> listeners = [];
        HashSet<string> hosts = [];
        foreach (string entry in ConfigText.SplitList(advertised))
        {
            string[] parts = entry.Split("://", 2);
            int colon = parts[^1].LastIndexOf(':');
            if (parts.Length == 1 || colon < 0)
            {
                // The parser of listeners reports it.
                listeners.Add(entry);
                continue;
            }

            string host = HostToBind(parts[1][..colon], isContainer);
            hosts.Add(host);
            listeners.Add($"{parts[0]}://{host}{parts[1][colon..]}");
        }

        if (isFromEnvironment)
        {
            return string.Join(',', listeners);
        }

        return hosts.Count == 1 ? $"PLAINTEXT://{hosts.Single()}:9092" : BrokerDefaults.KafkaListeners;
    }

    /// <summary>The host to bind for an advertised host; empty for all addresses.</summary>
    public static string HostToBind(string advertised, bool isContainer)
    {
        if (isContainer)
        {
            return "";
        }

        // Clients may start at either loopback address, whichever one is advertised.
        if (advertised.ToLowerInvariant() is Localhost or "127.0.0.1" or "[::1]")
        {
            return Localhost;
        }

        return IPAddress.TryParse(advertised, out IPAddress? address) && IPAddress.IsLoopback(address) ? advertised : "";
    }
}
