using Compat.Brokers.Configuration.Sources;
using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

namespace Compat.Brokers.Configuration.Listeners;

/// <summary>The settings that name listeners and controllers, before they are resolved against each other.</summary>
/// <remarks>Apache Kafka can open and close listeners at run time. Here these settings are read-only.</remarks>
internal sealed class ListenerSettings(SettingReader read)
{
    public const string DefaultProtocols = "SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT";

    public string[] Listeners { get; } = read.List("listeners", BrokerDefaults.KafkaListeners, ListOf(false, false),
        "Comma-separated addresses to listen on, as name://host:port. An empty host binds all addresses, and localhost binds both loopback addresses. Port 0 selects a free port.");

    public string[] Advertised { get; } = read.List("advertised.listeners", null, ListOf(false, true),
        "Addresses that clients and other nodes connect to, by listener name. If not set, a standalone broker advertises the address that each client connected to. A broker in a cluster advertises the host from listeners, or the machine's name if that host is empty.");

    public string Protocols { get; } = read.Protective.Text("listener.security.protocol.map", DefaultProtocols, null,
        "The security protocol of each listener name, as NAME:PROTOCOL pairs.");

    public string? InterBrokerName { get; } = read.Text("inter.broker.listener.name", null, null,
        "Listener for connections between brokers. It must be an advertised listener.")?.ToUpperInvariant();

    public string InterBrokerProtocol { get; } = read.Protective.Text("security.inter.broker.protocol", "PLAINTEXT", OneOf("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"),
        "Security protocol between brokers if inter.broker.listener.name is not set. The value is then also the listener name.");

    public string[] ControllerNames { get; } = Array.ConvertAll(read.Required.List("controller.listener.names", null, ListOf(false, false),
        "Names of the listeners for connections between controllers."), name => name.ToUpperInvariant());

    public string[] Voters { get; } = read.List("controller.quorum.voters", "", VotersRule,
        "The voters of the metadata quorum as id@host:port.");

    public string[] BootstrapServers { get; } = read.List("controller.quorum.bootstrap.servers", "", ServersRule,
        "Addresses used to discover the metadata quorum.");

    private static ConfigRule VotersRule => new("non-empty list", value => value is string[] voters ? ProblemWithVoters(voters) : "Value must be non-null");

    private static ConfigRule ServersRule => new("non-empty list", value => value is string[] servers
        ? servers.Where(server => HostAndPort.Parse(server) is null).Select(server => $"{server} is not in the form host:port").FirstOrDefault()
        : "Value must be non-null");

    private static string? ProblemWithVoters(string[] voters)
    {
        HashSet<int> ids = [];
        foreach (string voter in voters)
        {
            if (HostAndPort.ParseVoter(voter) is not var (id, _, _))
            {
                return $"{voter} is not in the form id@host:port";
            }

            if (!ids.Add(id))
            {
                return $"node {id} is named twice";
            }
        }

        return null;
    }
}
