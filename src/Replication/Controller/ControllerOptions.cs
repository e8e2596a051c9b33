using Compat.Replication.Metadata;
using Compat.Text.Settings;
using Compat.Wire;
using static Compat.Text.Settings.ConfigRule;
using static Compat.Text.Settings.ConfigTime;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Replication.Controller;

/// <summary>The controller's settings and its node.</summary>
public sealed record ControllerOptions(SettingReader Read = default) : TopicDefaultsConfig(Read)
{
    /// <summary>node.id.</summary>
    public required int NodeId { get; init; }

    /// <summary>The id with which this process registers as a broker and as a controller.</summary>
    public Uuid? IncarnationId { get; init; }

    /// <summary>Whether this process is removing seed data that no client has seen. delete.topic.enable does not protect that.</summary>
    public Func<bool>? IsRemovingSeedData { get; init; }

    /// <summary>The former ids of the topics that a restore is creating again; null at any other time.</summary>
    public Func<IReadOnlyDictionary<string, Uuid>?> RestoredTopicIds { get; init; } = () => null;

    /// <summary>Whether the node is also a broker. That broker's previous process has ended when this one starts.</summary>
    public bool IsBroker { get; init; } = true;

    /// <summary>Whether the settings name other controllers.</summary>
    public bool HasOtherControllers { get; init; } = true;

    /// <summary>The id of the cluster, which a registering broker must name.</summary>
    public required string ClusterId { get; init; }

    /// <summary>The replication factor for a <c>__consumer_offsets</c> that has no target of its own; 0 keeps its replicas.</summary>
    public short OffsetsTargetReplicationFactor { get; init; }

    /// <summary>Whether a topic needs all replicas of default.replication.factor. Otherwise it gets fewer if there are fewer brokers.</summary>
    public bool RequiresDefaultReplicas { get; init; } = true;

    /// <summary>min.insync.replicas of this node's startup settings; 0 if it is not set.</summary>
    internal int StartupMinInsyncReplicas { get; init; }

    /// <summary>The rules of delegation tokens; null if tokens are disabled.</summary>
    public DelegationTokenRules? Tokens { get; init; } = DelegationTokenRules.From(Read);

    public TimeSpan SessionTimeout { get; init; } = Milliseconds(Read.Int("broker.session.timeout.ms", 9000, null,
        "Time in milliseconds without a heartbeat after which the controller fences a broker."));

    /// <summary>Null if leaders are not rebalanced automatically.</summary>
    public TimeSpan? LeaderBalanceInterval { get; init; } = Read.Bool("auto.leader.rebalance.enable", true,
        "Whether leadership automatically returns to the preferred replicas.")
        ? Milliseconds(1_000 * Math.Min(int.MaxValue, Read.Long("leader.imbalance.check.interval.seconds", 300, AtLeast(1),
        "Interval in seconds between checks for leader imbalance.")))
        : null;

    public TimeSpan UncleanElectionInterval { get; init; } = Milliseconds(Read.Internal.Long("unclean.leader.election.interval.ms", 300_000, AtLeast(1),
        "Interval in milliseconds between checks for partitions that need an unclean election."));
}
