using Compat.Platform;

namespace Compat.Brokers.Peers;

/// <summary>How a node connects to others.</summary>
internal sealed record PeerOptions
{
    /// <summary>The software name by which a node tells another that it is no client (KIP-511).</summary>
    public const string SoftwareName = "compat";

    /// <summary>The client id that requests name.</summary>
    public required string ClientId { get; init; }

    /// <summary>This node's software version.</summary>
    public required string SoftwareVersion { get; init; }

    /// <summary>Where requests and answers are counted; null for nowhere.</summary>
    public PeerTraffic? Traffic { get; init; }

    /// <summary>The most that connecting and the exchange of versions may take.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// After how long without an answer another attempt is made beside those under way. TCP tries ever more seldom, so that an attempt of
    /// before a cut was mended may be the last to succeed.
    /// </summary>
    public TimeSpan DialAgainAfter { get; init; } = TimeSpan.FromSeconds(1.5);

    /// <summary>The delay between attempts to connect.</summary>
    public Backoff Backoff { get; init; } = Backoff.FromMilliseconds(20, 500);
}
