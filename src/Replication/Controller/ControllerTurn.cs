using Compat.Replication.Metadata;

namespace Compat.Replication.Controller;

/// <summary>
/// What a decision may look at: everything comes in with the turn, so that the same turn and request always give the
/// same decision.
/// </summary>
/// <param name="Image">The state that the decision follows: committed records and those appended before it.</param>
/// <param name="Options">The configuration of the controller.</param>
/// <param name="Configs">What is known about configurations.</param>
/// <param name="Random">The source of new ids and of where a placement begins.</param>
/// <param name="NextOffset">The offset that the first record of the decision will have at least.</param>
public sealed record ControllerTurn(
    MetadataImage Image,
    ControllerOptions Options,
    IConfigValidator Configs,
    Random Random,
    long NextOffset)
{
    /// <summary>When the brokers were last heard of, as the active controller knows it.</summary>
    public BrokerSessions Sessions { get; init; } = BrokerSessions.None;

    /// <summary>The time on a clock that never goes back; says something only against other times of the same controller.</summary>
    public TimeSpan Now { get; init; }

    /// <summary>The level of kraft.version, which the quorum keeps.</summary>
    public short KRaftVersion { get; init; }

    /// <summary>
    /// Raises kraft.version to a level, or only finds out whether that could be, and says why not. The quorum keeps it, so that this is no record
    /// of a decision.
    /// </summary>
    public Func<short, bool, string?> UpgradeKRaftVersion { get; init; } = static (_, _) => null;

    /// <summary>Whether the client may create or delete so many partitions more, by its quota (KIP-599). Asked once for each topic whose change is in order.</summary>
    public Func<int, bool> MayChangePartitions { get; init; } = static _ => true;

    /// <summary>The node ids of the quorum's voters.</summary>
    public IReadOnlyList<int> Voters { get; init; } = [];

    /// <summary>
    /// The brokers on which replicas are placed. An older metadata version cannot record cordoned directories, so they come from the heartbeats.
    /// </summary>
    public ClusterImage Cluster => MetadataVersion.HasCordonedDirectories ? Image.Cluster : Image.Cluster with
    {
        Brokers = Image.Cluster.Brokers.Values.ToSortedMap(
            broker => broker.Id, broker => broker with { CordonedDirectories = Sessions.Of(broker.Id, broker.Epoch)?.CordonedDirectories }),
    };

    /// <summary>The metadata version that the records are written in.</summary>
    public MetadataVersion MetadataVersion => Image.Features.EffectiveMetadataVersion;

    /// <summary>True if it is kept which replicas outside the ISR may lead without loss (KIP-966).</summary>
    public bool HasEligibleLeaderReplicas => Image.Features.LevelOf(FeatureCatalog.EligibleLeaderReplicas) > 0;

    /// <summary>The turn after some records, for a decision that goes on from what it has decided.</summary>
    internal ControllerTurn After(params IReadOnlyCollection<MetadataRecord> records) =>
        this with { Image = Image.After(records), NextOffset = NextOffset + records.Count };
}

/// <summary>What a decision comes to.</summary>
/// <param name="Records">Records that take effect together; none if nothing changes.</param>
/// <param name="Response">The answer once they are committed.</param>
/// <typeparam name="TResponse">The type of the answer.</typeparam>
public readonly record struct Decision<TResponse>(IReadOnlyList<MetadataRecord> Records, TResponse Response)
{
    /// <summary>True if the records may be split into several batches, because repeating the request repairs a part.</summary>
    public bool MayBeSplit { get; init; }

    /// <summary>
    /// What becomes of the sessions, given the offset of the last record of the log with the decision's own; null if
    /// they stay as they are.
    /// </summary>
    public Func<long, BrokerSessions>? Sessions { get; init; }

    /// <summary>A line that the administrator of the cluster should read once the records are in the log; null if there is none.</summary>
    public string? Notice { get; init; }

    /// <summary>The same decision without the type of its response.</summary>
    public static implicit operator Decision<object>(Decision<TResponse> decision) =>
        new(decision.Records, decision.Response!) { MayBeSplit = decision.MayBeSplit, Sessions = decision.Sessions, Notice = decision.Notice };

    /// <summary>A decision that changes nothing.</summary>
    public static Decision<TResponse> Unchanged(TResponse response) => new([], response);
}
