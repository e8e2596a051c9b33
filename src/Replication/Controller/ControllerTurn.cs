using Compat.Replication.Metadata;

namespace Compat.Replication.Controller;

/// <summary>All inputs of a decision, so that the same turn and request always give the same result.</summary>
/// <param name="Image">The state after all earlier records, committed or only appended.</param>
/// <param name="Options">The configuration of the controller.</param>
/// <param name="Configs">The definitions of configurations.</param>
/// <param name="Random">The source of new ids and of the starting point of placements.</param>
/// <param name="NextOffset">The lowest offset that the decision's first record can get.</param>
public sealed record ControllerTurn(
    MetadataImage Image,
    ControllerOptions Options,
    IConfigValidator Configs,
    Random Random,
    long NextOffset)
{
    /// <summary>The active controller's broker sessions.</summary>
    public BrokerSessions Sessions { get; init; } = BrokerSessions.None;

    /// <summary>The time on a monotonic clock. It is only comparable with other times of the same controller.</summary>
    public TimeSpan Now { get; init; }

    /// <summary>The level of kraft.version, which the quorum keeps.</summary>
    public short KRaftVersion { get; init; }

    /// <summary>
    /// Raises kraft.version to a level, or only validates that, and returns the reason for a failure. The quorum stores the level, so it is not a record of the decision.
    /// </summary>
    public Func<short, bool, string?> UpgradeKRaftVersion { get; init; } = static (_, _) => null;

    /// <summary>Whether the client's quota allows creating or deleting so many more partitions (KIP-599). Called once for each topic whose change is valid.</summary>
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

    /// <summary>True if eligible leader replicas are tracked (KIP-966).</summary>
    public bool HasEligibleLeaderReplicas => Image.Features.LevelOf(FeatureCatalog.EligibleLeaderReplicas) > 0;

    /// <summary>The answers of replicas without a leader; null if the controller does not ask them.</summary>
    internal LogReports? LogReports { get; init; }

    /// <summary>The turn after some records, for a decision that builds on its own earlier records.</summary>
    internal ControllerTurn After(params IReadOnlyCollection<MetadataRecord> records) =>
        this with { Image = Image.After(records), NextOffset = NextOffset + records.Count };
}

/// <summary>The result of a decision.</summary>
/// <param name="Records">Records that take effect together; none if nothing changes.</param>
/// <param name="Response">The response, sent once they are committed.</param>
/// <typeparam name="TResponse">The type of the response.</typeparam>
public readonly record struct Decision<TResponse>(IReadOnlyList<MetadataRecord> Records, TResponse Response)
{
    /// <summary>True if the records may be split into several batches, because a retry completes a partial change.</summary>
    public bool MayBeSplit { get; init; }

    /// <summary>Computes the new sessions from the log's last offset after the append; null if they do not change.</summary>
    public Func<long, BrokerSessions>? Sessions { get; init; }

    /// <summary>A warning for the cluster's administrator, logged once the records are appended; null if there is none.</summary>
    public string? Notice { get; init; }

    /// <summary>The same decision without the type of its response.</summary>
    public static implicit operator Decision<object>(Decision<TResponse> decision) =>
        new(decision.Records, decision.Response!) { MayBeSplit = decision.MayBeSplit, Sessions = decision.Sessions, Notice = decision.Notice };

    /// <summary>A decision that changes nothing.</summary>
    public static Decision<TResponse> Unchanged(TResponse response) => new([], response);
}
