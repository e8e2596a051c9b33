using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Shares;

/// <summary>
/// Remembers how far share groups are (KIP-932), for the share partitions whose partition of <c>__share_group_state</c> this broker leads. It is
/// asked by the leaders of the partitions that are read, and by group coordinators. All methods may be called from any thread.
/// </summary>
public sealed class ShareCoordinator : ICoordinator
{
    private readonly MetadataLoader _metadata;
    private readonly CoordinatorTopic _topic;
    private readonly CoordinatorRuntime<ShareStateShard> _runtime;

    /// <summary>A coordinator that leads no partition yet.</summary>
    /// <param name="config">The configuration.</param>
    /// <param name="metadata">The cluster's metadata.</param>
    /// <param name="prune">Deletes the records of a partition of the internal topic before an offset.</param>
    /// <param name="timeProvider">The clocks.</param>
    /// <param name="random">For what is random in shards.</param>
    /// <param name="logger">The log.</param>
    public ShareCoordinator(
        ShareCoordinatorConfig config, MetadataLoader metadata, Action<int, long> prune, TimeProvider timeProvider, Random random, ILogger logger)
    {
        _metadata = metadata;
        _topic = new CoordinatorTopic(TopicName.ShareGroupState, config.TopicPartitions, metadata);
        var environment = new ShareCoordinatorEnvironment(config, metadata, prune);
        var options = new RuntimeOptions("Share coordinator", config.WriteTimeoutMs, config.Compression);
        _runtime = new CoordinatorRuntime<ShareStateShard>(
            new ShardHostEnvironment<ShareStateShard>(options, () => new ShareStateShard(environment), timeProvider, random, logger));
    }

    /// <inheritdoc/>
    public CoordinatorType Type => CoordinatorType.Share;

    /// <inheritdoc/>
    public string Topic => _topic.Name;

    /// <inheritdoc/>
    public bool IsLoaded => _runtime.IsLoaded;

    /// <inheritdoc/>
    public int PartitionFor(string key) => _topic.PartitionFor(key);

    /// <inheritdoc/>
    public void StartServing(Partition partition) => StartServing(partition.TopicPartition.Partition, new PartitionCoordinatorLog(partition));

    /// <inheritdoc/>
    public void StopServing(int partition) => _runtime.StopServing(partition);

    /// <inheritdoc/>
    public Task<ErrorCode> EndTransactionAsync(int partition, TransactionEnd end) => _runtime.EndTransactionAsync(partition, end);

    /// <inheritdoc/>
    public void OnTopicsDeleted(IReadOnlyCollection<TopicImage> topics)
    {
        _topic.OnTopicsDeleted(topics);

        // Nothing waits for it, and a shard that cannot do it now does so when it is loaded.
        _ = DeleteAsync([.. topics.Select(topic => topic.Id)]);
    }

    /// <summary>Begins the state of a share partition, once its topic is known here: otherwise it would pass for one that was deleted.</summary>
    public ValueTask<ShareStateAnswer> StartAsync(ShareStateStart call) =>
        Check(call.Id) is { } refusal ? new ValueTask<ShareStateAnswer>(refusal)
            : call.StateEpoch < 0 ? Invalid("The state epoch is negative.")
            : !_metadata.Image.Topics.TryGet(call.Id.TopicId, out _) ? new ValueTask<ShareStateAnswer>(ShareStateAnswer.Refused(ErrorCode.UnknownTopicOrPartition))
            : _runtime.RunAsync(PartitionFor(call.Id.CoordinatorKey), ShareStateShard.StartDecision, call);

    /// <summary>Gives a new leader of a partition the state, and takes the right to write from those before it.</summary>
    public ValueTask<ShareStateAnswer> ReadAsync(ShareStateRead call) =>
        Check(call.Id) is { } refusal ? new ValueTask<ShareStateAnswer>(refusal)
            : call.LeaderEpoch < 0 ? Invalid("The leader epoch is negative.")
            : _runtime.RunAsync(PartitionFor(call.Id.CoordinatorKey), ShareStateShard.ReadDecision, call);

    /// <summary>Says how far a group is, to administrators.</summary>
    public ValueTask<ShareStateAnswer> SummarizeAsync(SharePartitionId id) =>
        Check(id) is { } refusal ? new ValueTask<ShareStateAnswer>(refusal)
            : _runtime.RunIfSureAsync(PartitionFor(id.CoordinatorKey), ShareStateShard.SummarizeDecision, id);

    /// <summary>Changes the state; answered once that is committed.</summary>
    public ValueTask<ShareStateAnswer> WriteAsync(ShareStateWrite call) =>
        Check(call.Id) is { } refusal ? new ValueTask<ShareStateAnswer>(refusal)
            : call.LeaderEpoch < 0 ? Invalid("The leader epoch is negative.")
            : call.StateEpoch < 0 ? Invalid("The state epoch is negative.")
            : call.Batches.Any(batch => batch.FirstOffset < 0 || batch.LastOffset < batch.FirstOffset) ? Invalid("The records do not lie in order.")
            : _runtime.RunAsync(PartitionFor(call.Id.CoordinatorKey), ShareStateShard.WriteDecision, call);

    /// <summary>Forgets a share partition. It is no error if there is nothing to forget.</summary>
    public ValueTask<ShareStateAnswer> DeleteAsync(SharePartitionId id) =>
        Check(id) is { } refusal ? new ValueTask<ShareStateAnswer>(refusal)
            : _runtime.RunAsync(PartitionFor(id.CoordinatorKey), ShareStateShard.DeleteDecision, id);

    /// <summary>Stops serving all partitions.</summary>
    public void Dispose() => _runtime.Dispose();

    /// <summary>Starts serving a partition. An empty log is served on return, another one once it is loaded.</summary>
    internal void StartServing(int partition, ICoordinatorLog log) => _runtime.StartServing(partition, log);

    private async Task DeleteAsync(IReadOnlyCollection<Uuid> topicIds) =>
        await _runtime.RunOnAllAsync(ShareStateShard.TopicsDeletedDecision, topicIds).ConfigureAwait(false);

    private static ShareStateAnswer? Check(in SharePartitionId id) =>
        id.GroupId.Length == 0 ? ShareStateAnswer.Refused(ErrorCode.InvalidGroupId, "The group id is empty.")
            : id.TopicId == Uuid.Zero ? ShareStateAnswer.Refused(ErrorCode.InvalidRequest, "The topic id is missing.")
            : id.Partition < 0 ? ShareStateAnswer.Refused(ErrorCode.InvalidRequest, "The partition is negative.")
            : null;

    private static ValueTask<ShareStateAnswer> Invalid(string message) => new(ShareStateAnswer.Refused(ErrorCode.InvalidRequest, message));
}
