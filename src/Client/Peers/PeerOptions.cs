using Compat.Platform;

namespace Compat.Client.Peers;

/// <summary>How a node connects to others.</summary>
public sealed record PeerOptions
{
    /// <summary>The software name that identifies a node to other nodes, as opposed to a client (KIP-511).</summary>
    public const string SoftwareName = "compat";

    /// <summary>The client id that requests name.</summary>
    public required string ClientId { get; init; }

    /// <summary>The software name that this side reports.</summary>
    public string Software { get; init; } = SoftwareName;

    /// <summary>This node's software version.</summary>
    public required string SoftwareVersion { get; init; }

    /// <summary>Counts requests and responses. Optional.</summary>
    public PeerTraffic? Traffic { get; init; }

    /// <summary>
    /// Receives each throttle time. If it is set, requests wait for that time, and their timeouts start again afterwards. Nodes leave it
    /// unset, because their timeouts detect failures.
    /// </summary>
    public Action<BrokerEndpoint, TimeSpan>? OnThrottled { get; init; }

    /// <summary>The time limit for connecting and exchanging versions.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The time without a response after which another attempt starts in parallel. TCP retransmits less and less often, so an attempt from
    /// before the network recovered may be the last to succeed.
    /// </summary>
    public TimeSpan DialAgainAfter { get; init; } = TimeSpan.FromSeconds(1.5);

    /// <summary>The delay between attempts to connect.</summary>
    public Backoff Backoff { get; init; } = Backoff.FromMilliseconds(20, 500);
}
