using Compat.Brokers.Configuration.Listeners;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration;

/// <summary>The controllers of the cluster, as the settings name them.</summary>
public sealed class QuorumConfig
{
    internal QuorumConfig(ListenerSettings settings, NodeConfig node, DiscoveredQuorum? discovered, Func<(string Host, int Port), bool> isOwnAddress)
    {
        // The settings' rules have checked both forms.
        Voters = Array.ConvertAll(settings.Voters, voter => HostAndPort.ParseVoter(voter)!.Value);
        BootstrapServers = discovered?.Peers ?? Array.ConvertAll(settings.BootstrapServers, server => HostAndPort.Parse(server)!.Value);
        IsDiscovered = discovered is not null;
        ListenerName = settings.ControllerNames[0];
        HasUnknownVoters = node.IsController && Voters.Count == 0 && BootstrapServers.Count > 0
            && (BootstrapServers.Distinct().Count() > 1 || !isOwnAddress(BootstrapServers[0]));
        HasOthers = Voters.Count > 1 || HasUnknownVoters || !node.IsController;
    }

    /// <summary>controller.quorum.voters; empty if this node is the only voter, or if the log stores the voters.</summary>
    public IReadOnlyList<(int NodeId, string Host, int Port)> Voters { get; }

    /// <summary>controller.quorum.bootstrap.servers; empty if the voters are used instead.</summary>
    public IReadOnlyList<(string Host, int Port)> BootstrapServers { get; }

    /// <summary>The first of controller.listener.names, by which nodes connect to controllers.</summary>
    public string ListenerName { get; }

    /// <summary>
    /// True for a controller whose bootstrap servers include other nodes and that has no controller.quorum.voters. As in Kafka 4, the log then
    /// defines the voters, and a node with a new directory does not vote until it is added.
    /// </summary>
    public bool HasUnknownVoters { get; }

    /// <summary>True if the settings name other controllers.</summary>
    public bool HasOthers { get; }

    /// <summary>True if a discovery has found the other controllers. Brokers may then join at any time, and the leader chooses the voters.</summary>
    public bool IsDiscovered { get; }

    /// <summary>True if a node of the same <c>--brokers</c> cluster has logs of topics. Two emptied nodes must not outvote it.</summary>
    internal bool ExistsOnOtherNodes { get; set; }

    /// <summary>Checks these settings against the node's id and roles.</summary>
    /// <exception cref="ConfigException">The settings are inconsistent.</exception>
    internal void Check(NodeConfig node, ListenerSettings settings, bool joinsByItself)
    {
        bool isVoter = Voters.Any(voter => voter.NodeId == node.NodeId);
        string text = string.Join(',', settings.Voters);
        if (Voters.Count > 0 && node.IsController != isVoter)
        {
            throw new ConfigException("controller.quorum.voters", text, node.IsController
                ? $"node {node.NodeId} is a controller and has to be one of the voters"
                : $"node {node.NodeId} is not a controller and must not be one of the voters");
        }

        if (joinsByItself && !node.IsController)
        {
            throw new ConfigException("controller.quorum.auto.join.enable", "true", "only a node with the controller role in process.roles can vote");
        }

        if (!node.IsController && BootstrapServers.Count == 0 && Voters.Count == 0)
        {
            throw new ConfigException("process.roles", "broker",
                "a node without the controller role needs controller.quorum.voters or controller.quorum.bootstrap.servers to find one");
        }
    }
}
