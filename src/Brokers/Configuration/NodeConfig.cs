using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Brokers.Configuration;

/// <summary>The identity and roles of the node.</summary>
public sealed class NodeConfig(SettingReader read)
{
    internal int BrokerId { get; } = read.Int("broker.id", -1, null,
        "Older name of node.id. If both are set, they must be equal.");

    // BrokerDefaults supplies the required settings.
    public int NodeId { get; } = read.Required.IntIfSet("node.id", null, AtLeast(0),
        "The id of this node in the cluster.").GetValueOrDefault();

    private readonly string[] _roles = read.Required.List("process.roles", null, ListOf(false, false, "broker", "controller"),
        "Roles of this process: broker, controller, or both.");

    public string? Rack { get; } = read.Text("broker.rack", null, null,
        "Rack of this broker. Clients use it to read from a nearby replica.");

    public string? ClusterId { get; } = read.Text("cluster.id", null, NotEmpty(),
        "Cluster id for a new data directory. If not set, the broker generates one. It must match the id of an existing data directory.");

    /// <summary>Whether the node serves clients and stores their records.</summary>
    public bool IsBroker => _roles.Contains("broker");

    /// <summary>Whether the node votes in the metadata quorum.</summary>
    public bool IsController => _roles.Contains("controller");
}
