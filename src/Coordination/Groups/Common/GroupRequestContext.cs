namespace Compat.Coordination.Groups.Common;

/// <summary>What the coordinator needs to know of a request beside its body.</summary>
/// <param name="ApiVersion">The version the client speaks; some answers depend on it.</param>
/// <param name="ClientId">The client's name, which its member id begins with; empty when it gave none.</param>
/// <param name="ClientHost">The client's address as Kafka prints it: <c>/127.0.0.1</c>.</param>
public readonly record struct GroupRequestContext(short ApiVersion, string ClientId, string ClientHost)
{
    /// <summary>Which topics the client may see; null if it may see all.</summary>
    public TopicSight? Sight { get; init; }
}

/// <summary>Which topics a client may see, by the access rules as they are when it is asked.</summary>
/// <param name="User">The client's principal.</param>
/// <param name="Sees">Whether it may see a topic.</param>
public sealed record TopicSight(string User, Func<string, bool> Sees);
