using Compat.Coordination.Groups.Consumer;
using Compat.Coordination.Runtime;
using Compat.Coordination.Shares;
using Compat.Replication.Metadata;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Groups;

/// <summary>
/// The coordinator of the groups whose partitions of <c>__consumer_offsets</c> this broker leads: membership in classic groups,
/// committed offsets, and what administrators ask about both. All methods may be called from any thread; a request's
/// memory must stay as it is until its answer is there.
/// </summary>
public sealed partial class GroupCoordinator
{
    private readonly GroupCoordinatorConfig _config;
    private readonly IShareStates _shareStates;
    private readonly MetadataLoader _metadata;
    private readonly TimeProvider _time;
    private readonly TopicPatterns _patterns;
    private readonly CoordinatorTopic _topic;
    private readonly CoordinatorRuntime<GroupShard> _runtime;

    /// <summary>A coordinator that leads no partition yet.</summary>
    /// <param name="config">The configuration.</param>
    /// <param name="metadata">The cluster's metadata.</param>
    /// <param name="shareStates">How far share groups are.</param>
    /// <param name="timeProvider">The clocks.</param>
    /// <param name="random">Where member ids come from.</param>
    /// <param name="logger">The log.</param>
    /// <param name="configs">What groups have set for themselves; null when none can.</param>
    public GroupCoordinator(
        GroupCoordinatorConfig config, MetadataLoader metadata, IShareStates shareStates, TimeProvider timeProvider, Random random, ILogger logger, Func<string, GroupCoordinatorConfig>? configs = null)
    {
        _config = config;
        _shareStates = shareStates;
        _metadata = metadata;
        _time = timeProvider;
        _topic = new CoordinatorTopic(TopicName.ConsumerOffsets, config.OffsetsTopicPartitions, metadata);
        Metrics = new GroupCoordinatorMetrics();
        _patterns = new TopicPatterns(logger, Task.Run);
        var environment = new GroupEnvironment(config, Metrics, metadata, shareStates, logger) { ConfigOf = configs ?? (_ => config), Patterns = _patterns };
        var options = new RuntimeOptions("Group coordinator", config.CommitTimeoutMs, config.OffsetsTopicCompression);
        _runtime = new CoordinatorRuntime<GroupShard>(
            new ShardHostEnvironment<GroupShard>(options, () => new GroupShard(environment), timeProvider, random, logger));
    }

    /// <summary>What the coordinator counts.</summary>
    public GroupCoordinatorMetrics Metrics { get; }

    /// <summary>The configuration.</summary>
    public GroupCoordinatorConfig Config => _config;

    /// <summary>The groups and offsets of all partitions that are led here and loaded.</summary>
    public async ValueTask<GroupCoordinatorSnapshot> SnapshotAsync()
    {
        List<GroupCoordinatorSnapshot> shards = await _runtime.RunOnAllAsync(GroupShard.SnapshotDecision, null).ConfigureAwait(false);
        return new GroupCoordinatorSnapshot(
            [.. shards.SelectMany(shard => shard.Groups)], [.. shards.SelectMany(shard => shard.Offsets)]);
    }
}
