using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Shares;

/// <summary>
/// Stores the delivery state of share groups (KIP-932), for the partitions of <c>__share_group_state</c> that this broker leads. Its callers are partition leaders and
/// group coordinators. Thread-safe.
/// </summary>
/// <param name="config">The configuration.</param>
/// <param name="metadata">The cluster's metadata.</param>
/// <param name="prune">Deletes the records of a partition of the internal topic before an offset.</param>
/// <param name="time">The clocks.</param>
/// <param name="random">Seeds the shards.</param>
/// <param name="logger">The log.</param>
public sealed class ShareCoordinator(ShareCoordinatorConfig config, MetadataLoader metadata, Action<int, long> prune, TimeProvider time, Random random, ILogger logger)
    : Coordinator(
        CoordinatorType.Share,
        new CoordinatorTopic(TopicName.ShareGroupState, config.TopicPartitions, metadata),
        new RuntimeOptions("Share coordinator", config.WriteTimeoutMs, config.Compression)
        {
            EffectOfLoss = "Share groups can get records again that they have acknowledged, and a reset can be undone. Check them with kafka-share-groups.",
        },
        time,
        random,
        logger)
{
    /// <summary>Initializes the state of a share partition. This broker must know the topic, or it would treat the topic as deleted.</summary>
    public ValueTask<ShareStateResult> StartAsync(ShareStateStart call) =>
        Check(call.Id) is { } refusal ? new ValueTask<ShareStateResult>(refusal)
            : call.StateEpoch < 0 ? Invalid("The state epoch is negative.")
            : !Metadata.Image.Topics.TryGet(call.Id.TopicId, out _) ? new ValueTask<ShareStateResult>(ShareStateResult.Refused(ErrorCode.UnknownTopicOrPartition))
            : Runtime.RunAsync(PartitionFor(call.Id.CoordinatorKey), ShareStateShard.StartDecision, call);

    /// <summary>Returns the state to a new partition leader, and fences earlier leaders.</summary>
    public ValueTask<ShareStateResult> ReadAsync(ShareStateRead call) =>
        Check(call.Id) is { } refusal ? new ValueTask<ShareStateResult>(refusal)
            : call.LeaderEpoch < 0 ? Invalid("The leader epoch is negative.")
            : Runtime.RunAsync(PartitionFor(call.Id.CoordinatorKey), ShareStateShard.ReadDecision, call);

    /// <summary>Reads a summary of the state, for admin requests.</summary>
    public ValueTask<ShareStateResult> SummarizeAsync(ShareStateCall call) =>
        Check(call.Id) is { } refusal ? new ValueTask<ShareStateResult>(refusal) : Runtime.RunIfSureAsync(PartitionFor(call.Id.CoordinatorKey), ShareStateShard.SummarizeDecision, call);

    /// <summary>Changes the state, and completes when the change is committed.</summary>
    public ValueTask<ShareStateResult> WriteAsync(ShareStateWrite call) =>
        Check(call.Id) is { } refusal ? new ValueTask<ShareStateResult>(refusal)
            : call.LeaderEpoch < 0 ? Invalid("The leader epoch is negative.")
            : call.StateEpoch < 0 ? Invalid("The state epoch is negative.")
            : call.Batches.Any(batch => batch.FirstOffset < 0 || batch.LastOffset < batch.FirstOffset) ? Invalid("A state batch has a negative or reversed offset range.")
            : Runtime.RunAsync(PartitionFor(call.Id.CoordinatorKey), ShareStateShard.WriteDecision, call);

    /// <summary>Deletes the state of a share partition. Missing state is not an error.</summary>
    public ValueTask<ShareStateResult> DeleteAsync(ShareStateCall call) =>
        Check(call.Id) is { } refusal ? new ValueTask<ShareStateResult>(refusal) : Runtime.RunAsync(PartitionFor(call.Id.CoordinatorKey), ShareStateShard.DeleteDecision, call);

    internal override Task RemoveTopicsAsync(IReadOnlyCollection<TopicImage> topics) =>
        Runtime.RunOnAllAsync(ShareStateShard.TopicsDeletedDecision, [.. topics.Select(topic => topic.Id)]).AsTask();

    private protected override ICoordinatorShard NewShard() => new ShareStateShard(config, Metadata, prune);

    private static ShareStateResult? Check(in SharePartitionId id) =>
        id.GroupId.Length == 0 ? ShareStateResult.Refused(ErrorCode.InvalidGroupId, "The group id is empty.")
            : id.TopicId == Uuid.Zero ? ShareStateResult.Refused(ErrorCode.InvalidRequest, "The topic id is missing.")
            : id.Partition < 0 ? ShareStateResult.Refused(ErrorCode.InvalidRequest, "The partition is negative.")
            : null;

    private static ValueTask<ShareStateResult> Invalid(string message) => new(ShareStateResult.Refused(ErrorCode.InvalidRequest, message));
}
