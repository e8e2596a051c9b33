using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Configuration.Sources;
using Compat.Text.Settings;

namespace Compat.Testing.Cluster;

/// <summary>
/// Gives the brokers of a cluster their own listeners if the test configures those of the clients. They exist only in memory. So the
/// brokers need no password or certificate for each other, and an advertised address need not lead to them.
/// </summary>
internal static class InternalListeners
{
    /// <summary>The name of the inter-broker listener.</summary>
    public const string Name = "IN_MEMORY";

    private const string Listeners = "listeners";
    private const string Advertised = "advertised.listeners";
    private const string Protocols = "listener.security.protocol.map";

    public static bool AreNeeded(TestKafkaOptions options) =>
        options.Brokers > 1 && options.Settings.Keys.Any(name => name.Trim() is Listeners or Advertised or Protocols);

    public static ConfigInputs AddTo(ConfigInputs inputs)
    {
        string controller = EntriesOf("controller.listener.names").FirstOrDefault("CONTROLLER");
        string ofBrokers = $"{Name}://localhost:{ClusterNetwork.FirstPortOfBrokers}";
        string ofControllers = $"{controller}://localhost:{ClusterNetwork.FirstPortOfControllers}";
        List<string> listeners = [.. EntriesOf(Listeners), ofBrokers];
        List<string> protocols = [.. EntriesOf(Protocols, ListenerSettings.DefaultProtocols), $"{Name}:PLAINTEXT"];
        if (!listeners.Exists(IsOfController))
        {
            listeners.Add(ofControllers);
        }

        // A controller listener that the test has put on a socket keeps its protocol.
        if (listeners.Contains(ofControllers) || !protocols.Exists(IsOfController))
        {
            protocols.RemoveAll(IsOfController);
            protocols.Add($"{controller}:PLAINTEXT");
        }

        List<ConfigAssignment> settings = [.. inputs.Overrides.Where(setting => setting.Name != "security.inter.broker.protocol")];
        Set(Listeners, listeners);
        Set(Protocols, protocols);
        Set("inter.broker.listener.name", [Name]);
        if (EntriesOf(Advertised) is [_, ..] advertised)
        {
            Set(Advertised, [.. advertised, ofBrokers]);
        }

        return inputs with { Overrides = settings };

        string[] EntriesOf(string name, string fallback = "") => [.. ConfigText.SplitLoosely(inputs.Find(name)?.Value ?? fallback)];

        bool IsOfController(string entry) => entry.StartsWith($"{controller}:", StringComparison.OrdinalIgnoreCase);

        void Set(string name, List<string> entries) =>
            settings.Add(new ConfigAssignment(name, string.Join(',', entries), inputs.Find(name)?.Origin ?? nameof(TestKafka)));
    }
}
