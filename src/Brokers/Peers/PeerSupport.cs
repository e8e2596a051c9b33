namespace Compat.Brokers.Peers;

/// <summary>What another broker serves besides Kafka's APIs.</summary>
public enum PeerKind
{
    /// <summary>The broker has not answered.</summary>
    Unknown,

    /// <summary>It announces the private APIs.</summary>
    Current,

    /// <summary>It serves only Kafka's APIs, as Apache Kafka does.</summary>
    Foreign,
}

/// <summary>A broker's kind, or the reason why it is unknown.</summary>
public sealed record PeerSupport(PeerKind Kind, string? Reason = null);
