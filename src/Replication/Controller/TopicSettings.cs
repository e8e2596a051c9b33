using Compat.Replication.Metadata;
using Compat.Text.Settings;

namespace Compat.Replication.Controller;

/// <summary>
/// The topic settings that partition decisions depend on, from the turn's image. The precedence is topic, this node, cluster default, and this node's static
/// configuration.
/// </summary>
internal static class TopicSettings
{
    /// <summary>Whether a replica that may lack records can be elected.</summary>
    public const string UncleanElectionName = "unclean.leader.election.enable";

    /// <summary>
    /// A partition's min.insync.replicas, capped at its own replica count as on its leader. Other partitions of the topic may have been reassigned to a different count.
    /// </summary>
    public static int MinInsyncReplicas(this ControllerTurn turn, string topic, int replicaCount)
    {
        int configured = turn.Image.Configs.HasDefaultMinimum(topic)
            ? ConfigurationsImage.DefaultMinimum
            : ParseMinimum(Find(turn, topic, ConfigurationsImage.MinInsyncReplicasName)) ?? turn.Options.Log.MinInsyncReplicas;
        return Math.Min(configured, replicaCount);
    }

    /// <summary>A value of min.insync.replicas; null if there is none or it cannot be read.</summary>
    public static int? ParseMinimum(string? text) => Parse(text, ConfigType.Int) as int?;

    /// <summary>unclean.leader.election.enable of a topic. A stored value that cannot be read forbids it, because it can lose records.</summary>
    public static bool AllowsUncleanElection(this ControllerTurn turn, string topic) =>
        Find(turn, topic, UncleanElectionName) is { } text ? Parse(text, ConfigType.Boolean) is true : turn.Options.Log.UncleanLeaderElectionEnable;

    // Parses the value in the same way as its validation did.
    private static object? Parse(string? text, ConfigType type) => ConfigText.TryParse(type, text, out object? value, out _) ? value : null;

    private static string? Find(ControllerTurn turn, string topic, string name)
    {
        ConfigurationsImage configs = turn.Image.Configs;
        return configs.Of(ConfigResource.Topic(topic)).GetValueOrDefault(name)
            ?? configs.Of(ConfigResource.Broker(turn.Options.NodeId)).GetValueOrDefault(name)
            ?? configs.Of(ConfigResource.BrokerDefault).GetValueOrDefault(name);
    }
}
