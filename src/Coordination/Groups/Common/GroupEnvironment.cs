using Compat.Coordination.Patterns;
using Compat.Coordination.Shares;
using Compat.Replication.Metadata;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Groups.Common;

/// <summary>What all groups of a coordinator share.</summary>
/// <param name="Metrics">What is counted.</param>
/// <param name="Metadata">The cluster's metadata.</param>
/// <param name="ShareStates">How far share groups are.</param>
/// <param name="Logger">Where a rebalance and its reason are told, at debug level: it is the members' business, not the broker's.</param>
internal sealed record GroupEnvironment(GroupCoordinatorMetrics Metrics, MetadataLoader Metadata, IShareStates ShareStates, ILogger Logger)
{
    /// <summary>The topics that patterns match. Unless this is set, searches run on the caller's thread.</summary>
    public TopicPatterns Patterns { get; init; } = new(Logger, static search => search());

    /// <summary>The numbers by which groups know that their topics have changed.</summary>
    public TopicHashes TopicHashes { get; } = new();
}
