using System.Collections.Immutable;
using Compat.Client.Peers;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum.Core;
using Compat.Text.Settings;
using Compat.Wire;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Replication.Quorum;

/// <summary>The quorum's settings and its node.</summary>
public sealed record MetadataQuorumOptions(SettingReader Read = default) : QuorumSettings(Read)
{
    /// <summary>node.id.</summary>
    public required int NodeId { get; init; }

    /// <summary>metadata.log.dir: the log directory that has <c>__cluster_metadata-0</c> in it.</summary>
    public required string LogDirectory { get; init; }

    /// <summary>The id of that log directory, from its meta.properties.</summary>
    public required Uuid DirectoryId { get; init; }

    /// <summary>The id of the cluster; requests of another are refused. Null to accept any.</summary>
    public string? ClusterId { get; init; }

    /// <summary>controller.quorum.voters; empty if the log keeps the voters, or this node is the only one.</summary>
    public ImmutableArray<Voter> Voters { get; init; } = [];

    /// <summary>controller.quorum.bootstrap.servers as host and port; empty for the voters.</summary>
    public ImmutableArray<(string Host, int Port)> BootstrapServers { get; init; } = [];

    /// <summary>
    /// True if those servers are other controllers and <see cref="Voters"/> is empty: the voters are then only known from the directory.
    /// </summary>
    public bool HasUnknownVoters { get; init; }

    /// <summary>True if no setting lists the controllers.</summary>
    public bool IsDiscovered { get; init; }

    /// <summary>The security protocol of the controller listener, as in <see cref="BrokerEndpoint.SecurityProtocol"/>.</summary>
    public short ControllerProtocol { get; init; }

    /// <summary>The longest time that a stopping leader waits for the others to acknowledge its resignation.</summary>
    public TimeSpan ShutdownTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>True if other nodes are known that may vote.</summary>
    internal bool HasOtherNodes => !BootstrapServers.IsEmpty || !CanBeVoter || IsDiscovered;

    /// <summary>True if the settings name other controllers, from which this node can fetch the metadata again.</summary>
    internal bool HasOtherCopies => Voters.Length > 1 || HasUnknownVoters || !CanBeVoter;

    /// <summary>Whether the last shutdown was clean, so that the log has no incomplete write.</summary>
    internal bool WasCleanlyShutDown { get; init; }

    /// <summary>Learns of the log's flushes and of its failure.</summary>
    internal ILogOwner? LogOwner { get; init; }

    /// <summary>Whether a log directory shows that the cluster is not new. It is asked only if the metadata log is empty.</summary>
    internal Func<bool> HasTopicLogs { get; init; } = () => false;

    /// <summary>This node as a voter.</summary>
    internal Voter AsVoter => new(NodeId, DirectoryId, Endpoints);

    /// <summary>How long a leader may hold a fetch that finds nothing new.</summary>
    internal int FetchMaxWaitMs => 500;

    /// <summary>
    /// The longest random delay before voters ask for votes after a common event, such as a start or a broken connection. It lets one of them be first. PreVote makes an
    /// early attempt harmless.
    /// </summary>
    internal int ElectionJitterMs => 100;

    /// <summary>The nodes to ask for the leader. A bare address gets a negative id, as in Kafka.</summary>
    internal ImmutableArray<QuorumNode> BootstrapNodes() => BootstrapServers.IsEmpty
        ? [.. Voters.Select(voter => voter.NodeAt(ControllerListener)).OfType<QuorumNode>()]
        : [.. BootstrapServers.Select((server, i) => new QuorumNode(-2 - i, server.Host, server.Port))];

    /// <summary>The records that a new cluster begins with.</summary>
    public IReadOnlyList<MetadataRecord> BootstrapRecords { get; init; } =
    [
        FeatureCatalog.ToRecord(MetadataVersion.FeatureName, MetadataVersion.NewClusterLevel),
        FeatureCatalog.ToRecord(FeatureCatalog.EligibleLeaderReplicas, 1),
        FeatureCatalog.ToRecord(FeatureCatalog.GroupVersion, 1),
        FeatureCatalog.ToRecord(FeatureCatalog.ShareVersion, 2),
        FeatureCatalog.ToRecord(FeatureCatalog.StreamsVersion, 1),
        FeatureCatalog.ToRecord(FeatureCatalog.TransactionVersion, 2),
    ];

    public int SegmentBytes { get; init; } = Read.Internal.IntIfSet("internal.metadata.log.segment.bytes", null, null,
        "Overrides metadata.log.segment.bytes. For tests only.")
        ?? Read.Int("metadata.log.segment.bytes", 1_073_741_824, AtLeast(8388608),
        "Size in bytes at which a segment of the metadata log is closed.");

    public long SegmentMs { get; init; } = Read.Long("metadata.log.segment.ms", 604_800_000, null,
        "Age in milliseconds at which a segment of the metadata log is closed.");

    public long MaxRetentionBytes { get; init; } = Read.Long("metadata.max.retention.bytes", 104_857_600, null,
        "Total size in bytes of the metadata log and snapshots above which old segments and snapshots are deleted.");

    public long MaxRetentionMs { get; init; } = Read.Long("metadata.max.retention.ms", 604_800_000, null,
        "Age in milliseconds after which metadata log segments and snapshots are deleted.");
}
