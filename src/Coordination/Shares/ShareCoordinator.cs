using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Shares;

/// <summary>
/// Remembers how far share groups are (KIP-932), for the share partitions whose partition of <c>__share_group_state</c> this broker leads. It is
/// asked by the leaders of the partitions that are read, and by group coordinators. All methods may be called from any thread.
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
        new RuntimeOptions("Share coordinator", config.WriteTimeoutMs, config.Compression),
        time,
        random,
        logger)
{
    /// <summary>Begins the state of a share partition, once its topic is known here: otherwise it would pass for one that was deleted.</summary>
    public ValueTask<ShareStateAnswer> StartAsync(ShareStateStart call) =>
        Check(call.Id) is { } refusal ? new ValueTask<ShareStateAnswer>(refusal)
            : call.StateEpoch < 0 ? Invalid("The state epoch is negative.")
            : !Metadata.Image.Topics.TryGet(call.Id.TopicId, out _) ? new ValueTask<ShareStateAnswer>(ShareStateAnswer.Refused(ErrorCode.UnknownTopicOrPartition))
            : Runtime.RunAsync(PartitionFor(call.Id.CoordinatorKey), ShareStateShard.StartDecision, call);

    /// <summary>Gives a new leader of a partition the state, and takes the right to write from those before it.</summary>
    public ValueTask<ShareStateAnswer> ReadAsync(ShareStateRead call) =>
        Check(call.Id) is { } refusal ? new ValueTask<ShareStateAnswer>(refusal)
            : call.LeaderEpoch < 0 ? Invalid("The leader epoch is negative.")
            : Runtime.RunAsync(PartitionFor(call.Id.CoordinatorKey), ShareStateShard.ReadDecision, call);

    /// <summary>Says how far a group is, to administrators.</summary>
    public ValueTask<ShareStateAnswer> SummarizeAsync(ShareStateCall call) =>
        Check(call.Id) is { } refusal ? new ValueTask<ShareStateAnswer>(refusal) : Runtime.RunIfSureAsync(PartitionFor(call.Id.CoordinatorKey), ShareStateShard.SummarizeDecision, call);

    /// <summary>Changes the state; answered once that is committed.</summary>
    public ValueTask<ShareStateAnswer> WriteAsync(ShareStateWrite call) =>
        Check(call.Id) is { } refusal ? new ValueTask<ShareStateAnswer>(refusal)
            : call.LeaderEpoch < 0 ? Invalid("The leader epoch is negative.")
            : call.StateEpoch < 0 ? Invalid("The state epoch is negative.")
            : call.Batches.Any(batch => batch.FirstOffset < 0 || batch.LastOffset < batch.FirstOffset) ? Invalid("The records do not lie in order.")
            : Runtime.RunAsync(PartitionFor(call.Id.CoordinatorKey), ShareStateShard.WriteDecision, call);

    /// <summary>Forgets a share partition. It is no error if there is nothing to forget.</summary>
    public ValueTask<ShareStateAnswer> DeleteAsync(ShareStateCall call) =>
        Check(call.Id) is { } refusal ? new ValueTask<ShareStateAnswer>(refusal) : Runtime.RunAsync(PartitionFor(call.Id.CoordinatorKey), ShareStateShard.DeleteDecision, call);

    internal override Task RemoveTopicsAsync(IReadOnlyCollection<TopicImage> topics) =>
        Runtime.RunOnAllAsync(ShareStateShard.TopicsDeletedDecision, [.. topics.Select(topic => topic.Id)]).AsTask();

    private protected override ICoordinatorShard NewShard() => new ShareStateShard(config, Metadata, prune);

    private static ShareStateAnswer? Check(in SharePartitionId id) =>
        id.GroupId.Length == 0 ? ShareStateAnswer.Refused(ErrorCode.InvalidGroupId, "The group id is empty.")
            : id.TopicId == Uuid.Zero ? ShareStateAnswer.Refused(ErrorCode.InvalidRequest, "The topic id is missing.")
            : id.Partition < 0 ? ShareStateAnswer.Refused(ErrorCode.InvalidRequest, "The partition is negative.")
            : null;

    private static ValueTask<ShareStateAnswer> Invalid(string message) => new(ShareStateAnswer.Refused(ErrorCode.InvalidRequest, message));
}
