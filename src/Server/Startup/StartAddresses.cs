using Compat.Brokers.Hosting;

namespace Compat.Server.Startup;

/// <summary>The addresses that a start prints on a terminal.</summary>
internal static class StartAddresses
{
    /// <summary>One line for each service that is on, between two empty lines.</summary>
    public static List<string> Describe(IReadOnlyList<Broker> brokers)
    {
        List<string> lines = [""];
        IEnumerable<string> servers = brokers.Where(broker => broker.Listeners.Count > 0).Select(broker => broker.BootstrapServers);
        Add(brokers.Count == 1 ? "Broker:" : "Brokers:", string.Join(',', servers));
        Add("Web console:", brokers[0].ConsoleUrl);
        Add("Schema registry:", brokers.SelectMany(broker => broker.RegistryUrls).FirstOrDefault());
        lines.Add("");
        return lines;

        void Add(string label, string? address)
        {
            if (!string.IsNullOrEmpty(address))
            {
                lines.Add($"  {label,-17}{address}");
            }
        }
    }
}
