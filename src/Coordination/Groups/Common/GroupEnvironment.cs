using Compat.Coordination.Patterns;
using Compat.Coordination.Shares;
using Compat.Replication.Metadata;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Groups.Common;

/// <summary>The services that all groups of a coordinator share.</summary>
/// <param name="Metrics">The counters.</param>
/// <param name="Metadata">The cluster's metadata.</param>
/// <param name="ShareStates">The delivery state of share groups.</param>
/// <param name="Logger">The log. Rebalances appear at debug level, because they concern the clients and not the broker.</param>
internal sealed record GroupEnvironment(GroupCoordinatorMetrics Metrics, MetadataLoader Metadata, IShareStates ShareStates, ILogger Logger)
{
    /// <summary>The topics that patterns match. Unless this is set, searches run on the caller's thread.</summary>
    public TopicPatterns Patterns { get; init; } = new(Logger, static search => search());

    /// <summary>Announces resets and deletions of share state. Unless this is set, there are no leaders to notify.</summary>
    public ShareLeaderNotifier NotifyShareLeaders { get; init; } = static _ => Task.FromResult(true);

    /// <summary>The inputs of group.disconnected.member.timeout.ms; null if that is off.</summary>
    public MemberSuccession? Succession { get; init; }

    /// <summary>Whether a member, given by group id and member id, has an open connection.</summary>
    public Func<string, string, bool> IsConnected { get; init; } = static (_, _) => false;

    /// <summary>The hashes by which groups detect changes of their topics.</summary>
    public TopicHashes TopicHashes { get; } = new();
}
