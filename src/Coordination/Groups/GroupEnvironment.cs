using Compat.Coordination.Groups.Assignors;
using Compat.Coordination.Groups.Consumer;
using Compat.Coordination.Shares;
using Compat.Replication.Metadata;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Groups;

/// <summary>What all groups of a coordinator share.</summary>
/// <param name="Config">The configuration.</param>
/// <param name="Metrics">What is counted.</param>
/// <param name="Metadata">The cluster's metadata.</param>
/// <param name="ShareStates">How far share groups are.</param>
/// <param name="Logger">Where a rebalance and its reason are told, at debug level: it is the members' business, not the broker's.</param>
internal sealed record GroupEnvironment(
    GroupCoordinatorConfig Config, GroupCoordinatorMetrics Metrics, MetadataLoader Metadata, IShareStates ShareStates, ILogger Logger)
{
    private static readonly IPartitionAssignor[] AllAssignors = [new UniformAssignor(), new RangeAssignor()];

    /// <summary>The assignors that members of consumer groups may choose, the default first.</summary>
    public IReadOnlyList<IPartitionAssignor> Assignors { get; } =
        [.. Config.Consumer.Assignors.SelectMany(name => AllAssignors.Where(assignor => assignor.Name == name))];

    /// <summary>Divides the partitions of share groups, as long as there are enough of them.</summary>
    public IPartitionAssignor SharedAssignor { get; } = AllAssignors[0];

    /// <summary>A group's current settings. Each heartbeat asks for them, so the result is the same object until a setting changes.</summary>
    public Func<string, GroupCoordinatorConfig> ConfigOf { get; init; } = _ => Config;

    /// <summary>The topics that patterns match. Unless this is set, searches run on the caller's thread.</summary>
    public TopicPatterns Patterns { get; init; } = new(Logger, static search => search());

    /// <summary>The numbers by which groups know that their topics have changed.</summary>
    public TopicHashes TopicHashes { get; } = new();
}
