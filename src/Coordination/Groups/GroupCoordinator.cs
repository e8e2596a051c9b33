using Compat.Coordination.Connections;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Offsets;
using Compat.Coordination.Patterns;
using Compat.Coordination.Runtime;
using Compat.Coordination.Shares;
using Compat.Replication.Metadata;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Groups;

/// <summary>
/// Coordinates the groups whose partitions of <c>__consumer_offsets</c> this broker leads: membership, committed offsets and admin requests. All methods are thread-safe.
/// A request's memory must stay unchanged until its response is complete.
/// </summary>
/// <param name="config">The configuration.</param>
/// <param name="metadata">The cluster's metadata.</param>
/// <param name="shareStates">The delivery state of share groups.</param>
/// <param name="time">The clocks.</param>
/// <param name="random">The source of member ids.</param>
/// <param name="logger">The log.</param>
/// <param name="configs">The settings of single groups; null if groups have none.</param>
public sealed partial class GroupCoordinator(
    GroupCoordinatorConfig config, MetadataLoader metadata, IShareStates shareStates, TimeProvider time, Random random, ILogger logger,
    Func<string, GroupCoordinatorConfig>? configs = null)
    : Coordinator(
        CoordinatorType.Group,
        new CoordinatorTopic(TopicName.ConsumerOffsets, config.OffsetsTopicPartitions, metadata),
        new RuntimeOptions("Group coordinator", config.CommitTimeoutMs, config.OffsetsTopicCompression)
        {
            EffectOfLoss = "A group whose latest commit was among them has its previous offset, or none, and deleted groups can return. "
                + "Check the offsets with kafka-consumer-groups.",
        },
        time,
        random,
        logger)
{
    private readonly TimeProvider _time = time;
    private readonly GroupEnvironment _environment = new(new GroupCoordinatorMetrics(), metadata, shareStates, logger)
    {
        Patterns = new TopicPatterns(logger, Task.Run),
    };

    /// <summary>The coordinator's counters.</summary>
    public GroupCoordinatorMetrics Metrics => _environment.Metrics;

    /// <summary>The configuration.</summary>
    public GroupCoordinatorConfig Config => config;

    /// <summary>The client connections of this process, and their clock.</summary>
    internal (ProcessConnections All, TimeProvider Time) Connections
    {
        init
        {
            var timeout = TimeSpan.FromMilliseconds(config.DisconnectedMemberTimeoutMs);
            bool SeesAllBrokers() => Metadata.Image.Cluster.Brokers.Keys.All(value.All.Includes);
            _environment = _environment with
            {
                IsConnected = (groupId, memberId) => value.All.Read(value.Time).IsConnected(groupId, memberId),
                Succession = timeout < TimeSpan.Zero ? null : new MemberSuccession(timeout, value.All, value.Time, SeesAllBrokers),
            };
        }
    }

    /// <summary>The groups and offsets of all loaded partitions that this broker leads.</summary>
    public async ValueTask<GroupCoordinatorSnapshot> SnapshotAsync()
    {
        List<GroupCoordinatorSnapshot> shards = await Runtime.RunOnAllAsync(GroupShard.SnapshotDecision, null).ConfigureAwait(false);
        return new GroupCoordinatorSnapshot(
            [.. shards.SelectMany(shard => shard.Groups)], [.. shards.SelectMany(shard => shard.Offsets)]);
    }

    // An offset without a topic id is removed with any topic of its name. Until the removal, OffsetFetch tells topics apart by their ids.
    internal override Task RemoveTopicsAsync(IReadOnlyCollection<TopicImage> topics) =>
        RemoveOffsetsAsync([.. topics.SelectMany(topic => new[] { new CommittedTopic(topic.Name, topic.Id), new CommittedTopic(topic.Name, Uuid.Zero) })]);

    /// <summary>Removes the offsets of deleted topics.</summary>
    internal Task RemoveOffsetsAsync(IReadOnlyList<CommittedTopic> topics) => Runtime.RunOnAllAsync(GroupShard.TopicsDeletedDecision, topics).AsTask();

    private protected override ICoordinatorShard NewShard() => new GroupShard(config, _environment, configs);
}
