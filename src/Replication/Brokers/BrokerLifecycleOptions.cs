using System.Collections.Immutable;
using Compat.Client.Peers;
using Compat.Log.Checkpoints;
using Compat.Text.Settings;
using Compat.Wire;
using static Compat.Text.Settings.ConfigTime;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Replication.Brokers;

/// <summary>The data and timeouts of a broker's registration.</summary>
public sealed record BrokerLifecycleOptions(SettingReader Read = default) : SettingSet
{
    /// <summary>node.id.</summary>
    public required int BrokerId { get; init; }

    /// <summary>The id of the cluster that it belongs to.</summary>
    public required string ClusterId { get; init; }

    /// <summary>A random id of the process.</summary>
    public required Uuid IncarnationId { get; init; }

    /// <summary>Its advertised listeners.</summary>
    public required ImmutableArray<BrokerEndpoint> Endpoints { get; init; }

    /// <summary>The ids of its online log directories; at least one.</summary>
    public required ImmutableArray<Uuid> Directories { get; init; }

    /// <summary>broker.rack, or null.</summary>
    public string? Rack { get; init; }

    /// <summary>min.insync.replicas of the startup settings; 0 if it is not set.</summary>
    internal int MinInsyncReplicas { get; init; }

    /// <summary>The broker epoch of the previous process if that shut down cleanly; otherwise -1.</summary>
    public long PreviousBrokerEpoch { get; init; } = -1;

    /// <summary>What the previous process has flushed; null if that is unknown.</summary>
    internal LastRun? LastRun { get; init; }

    public TimeSpan RegistrationTimeout { get; init; } = Milliseconds(Read.Int("initial.broker.registration.timeout.ms", 60_000, null,
        "Timeout in milliseconds for a broker's registration at startup."));

    public TimeSpan HeartbeatInterval { get; init; } = Milliseconds(Read.Int("broker.heartbeat.interval.ms", 2000, null,
        "Interval in milliseconds between broker heartbeats."));
}
