using Compat.Brokers.Hosting;
using Compat.Platform.Network;

namespace Compat.Server.Startup;

/// <summary>The summary that a start prints on a terminal: the addresses, the data and a next step.</summary>
internal static class StartScreen
{
    /// <summary>Short lines between two empty ones. A service that is off has no line.</summary>
    public static List<string> Describe(IReadOnlyList<Broker> brokers)
    {
        Broker first = brokers[0];
        List<string> lines = [""];
        IEnumerable<string> servers = brokers.Where(broker => broker.Listeners.Count > 0).Select(broker => broker.BootstrapServers);
        Add(brokers.Count == 1 ? "Broker:" : "Brokers:", [string.Join(',', servers)]);
        Add("Web console:", [first.ConsoleUrl]);
        Add("Schema registry:", [brokers.SelectMany(broker => broker.RegistryUrls).FirstOrDefault(), first.RegistryPortAdvice]);
        Add("Data:", [.. brokers.SelectMany(broker => broker.Config.Storage.LogDirs), first.DurabilitySummary]);
        lines.Add("");
        Add("Next step:", NextStep(first));
        Add("Stop:", ["Ctrl+C"]);
        lines.Add("");
        return lines;

        void Add(string label, string?[] values)
        {
            foreach (string? value in values.Where(value => !string.IsNullOrEmpty(value)))
            {
                lines.Add($"  {label,-17}{value}");
                label = "";
            }
        }
    }

    private static string[] NextStep(Broker broker)
    {
        if (broker.Listeners is not [var listener, ..])
        {
            return [];
        }

        string address = broker.BootstrapServers.Split(',')[0];
        if (listener.Protocol != SecurityProtocol.Plaintext)
        {
            return [$"connect a client to {address} with its security settings"];
        }

        return ["connect a client, or try this in another terminal:", $"compat send demo hello -b {address}", $"compat read demo -b {address}"];
    }
}
