using Compat.Replication.Metadata;
using Compat.Text.Settings;

namespace Compat.Replication.Controller;

/// <summary>
/// The topic settings that partition decisions depend on, from the turn's image. The precedence is topic, this node, cluster default, and this node's static
/// configuration.
/// </summary>
internal static class TopicSettings
{
    /// <summary>The minimum number of in-sync replicas for an acks=all write.</summary>
    public const string MinInsyncReplicasName = "min.insync.replicas";

    /// <summary>Whether a replica that may lack records can be elected.</summary>
    public const string UncleanElectionName = "unclean.leader.election.enable";

    /// <summary>
    /// A partition's min.insync.replicas, capped at its own replica count as on its leader. Other partitions of the topic may have been reassigned to a different count.
    /// </summary>
    public static int MinInsyncReplicas(this ControllerTurn turn, string topic, int replicaCount)
    {
        int configured = Find(turn, topic, MinInsyncReplicasName, ConfigType.Int) as int? ?? turn.Options.Log.MinInsyncReplicas;
        return Math.Min(configured, replicaCount);
    }

    /// <summary>unclean.leader.election.enable of a topic.</summary>
    public static bool AllowsUncleanElection(this ControllerTurn turn, string topic) =>
        Find(turn, topic, UncleanElectionName, ConfigType.Boolean) as bool? ?? turn.Options.Log.UncleanLeaderElectionEnable;

    // Parses the value in the same way as its validation did.
    private static object? Find(ControllerTurn turn, string topic, string name, ConfigType type)
    {
        ConfigurationsImage configs = turn.Image.Configs;
        string? text = configs.Of(ConfigResource.Topic(topic)).GetValueOrDefault(name)
            ?? configs.Of(ConfigResource.Broker(turn.Options.NodeId)).GetValueOrDefault(name)
            ?? configs.Of(ConfigResource.BrokerDefault).GetValueOrDefault(name);
        return ConfigText.TryParse(type, text, out object? value, out _) ? value : null;
    }
}
