using System.Collections.Immutable;
using Compat.Client.Peers;
using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Replication.Quorum.Core;

/// <summary>The settings of the quorum protocol, and this node's part in it.</summary>
public record QuorumSettings(SettingReader Read = default) : SettingSet
{
    /// <summary>False for a node without the controller role. It follows the log, never votes and does not need to flush.</summary>
    public bool CanBeVoter { get; init; } = true;

    /// <summary>The listener by which this node connects to controllers: the first of controller.listener.names.</summary>
    public string ControllerListener { get; init; } = "CONTROLLER";

    /// <summary>This node's own controller listeners; none if it is alone.</summary>
    public ImmutableArray<BrokerEndpoint> Endpoints { get; init; } = [];

    /// <summary>Whether a controller with a new disk replaces its former entry among the voters, even without auto-join.</summary>
    internal bool ReplacesLostVoter { get; init; }

    public int ElectionTimeoutMs { get; init; } = Read.Int("controller.quorum.election.timeout.ms", 1000, AtLeast(0),
        "Minimum time in milliseconds that a voter without a leader waits before it starts an election.");

    public int FetchTimeoutMs { get; init; } = Read.Int("controller.quorum.fetch.timeout.ms", 2000, AtLeast(0),
        "Time in milliseconds without a successful fetch before a voter starts an election or a leader resigns.");

    public int ElectionBackoffMaxMs { get; init; } = Read.Int("controller.quorum.election.backoff.max.ms", 1000, AtLeast(0),
        "Maximum backoff in milliseconds between elections.");

    public int RequestTimeoutMs { get; init; } = Read.Int("controller.quorum.request.timeout.ms", 2000, AtLeast(0),
        "Timeout in milliseconds for a request between controllers.");

    public int RetryBackoffMs { get; init; } = Read.Int("controller.quorum.retry.backoff.ms", 20, AtLeast(0),
        "Backoff in milliseconds before a failed request between controllers is retried.");

    public bool AutoJoinEnable { get; init; } = Read.Bool("controller.quorum.auto.join.enable", false,
        "Whether a non-voting controller automatically asks to become a voter.");

    public int FetchSnapshotMaxBytes { get; init; } = Read.Int("controller.quorum.fetch.snapshot.max.bytes", 1_048_576, AtLeast(1),
        "Maximum bytes per fetch of a metadata snapshot.");

    public int FetchMaxBytes { get; init; } = Read.Int("controller.quorum.fetch.max.bytes", 1_048_576, AtLeast(1),
        "Maximum bytes per fetch of the metadata log.");
}
