using Compat.Coordination.Connections;

namespace Compat.Coordination.Groups.Common;

/// <summary>The context of a group request.</summary>
/// <param name="ApiVersion">The request's version; some responses depend on it.</param>
/// <param name="ClientId">The client id, which prefixes the member id; empty if the client sent none.</param>
/// <param name="ClientHost">The client's address as Kafka prints it: <c>/127.0.0.1</c>.</param>
public readonly record struct GroupRequestContext(short ApiVersion, string ClientId, string ClientHost)
{
    /// <summary>Which topics the client may see; null if it may see all.</summary>
    public TopicVisibility? Sight { get; init; }

    /// <summary>Whether a share group assigns only partitions with initialized state. Apache Kafka's leaders fail a fetch of others.</summary>
    public bool RequiresShareState { get; init; }

    /// <summary>The client's connection; null if the request came over none.</summary>
    internal IClientConnection? Connection { get; init; }

    /// <summary>Whether the client waits for the response to its first ConsumerGroupHeartbeat for some seconds.</summary>
    internal bool AllowsHeldJoin { get; init; }

    /// <summary>Whether the client works with a shorter heartbeat interval than the configured one.</summary>
    internal bool AllowsShortInterval { get; init; }
}

/// <summary>The topics that a client may see. Each call uses the current access rules.</summary>
/// <param name="User">The client's principal.</param>
/// <param name="Sees">Whether it may see a topic.</param>
public sealed record TopicVisibility(string User, Func<string, bool> Sees);
