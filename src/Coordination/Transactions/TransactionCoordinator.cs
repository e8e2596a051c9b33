using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Transactions;

/// <summary>
/// The coordinator of the transactional ids whose partitions of <c>__transaction_state</c> this broker leads (KIP-98, KIP-360, KIP-890). All methods
/// may be called from any thread.
/// </summary>
/// <remarks>
/// A coordinator that was cut off may have a successor. It must not tell a producer that it is fenced, nor that a transaction is committed which is not
/// the one that the producer means: so it answers only while it is sure to lead.
/// </remarks>
public sealed partial class TransactionCoordinator : ICoordinator
{
    private const short FencedErrorOfInitProducerId = 4;
    private const short FencedErrorOfEndTxn = 2;
    private const short EpochBumpOfEndTxn = 5;

    private readonly TransactionCoordinatorConfig _config;
    private readonly ProducerIdManager _producerIds;
    private readonly MetadataLoader _metadata;
    private readonly CoordinatorTopic _topic;
    private readonly CoordinatorRuntime<TransactionShard> _runtime;

    /// <summary>A coordinator that leads no partition yet.</summary>
    /// <param name="config">The configuration.</param>
    /// <param name="producerIds">Where new producers get their ids.</param>
    /// <param name="markers">Tells partitions how transactions end.</param>
    /// <param name="metadata">The cluster's metadata.</param>
    /// <param name="timeProvider">The clocks.</param>
    /// <param name="random">For what is random in shards.</param>
    /// <param name="logger">The log.</param>
    public TransactionCoordinator(
        TransactionCoordinatorConfig config,
        ProducerIdManager producerIds,
        ITransactionMarkers markers,
        MetadataLoader metadata,
        TimeProvider timeProvider,
        Random random,
        ILogger logger)
    {
        _config = config;
        _producerIds = producerIds;
        _metadata = metadata;
        _topic = new CoordinatorTopic(TopicName.TransactionState, config.TopicPartitions, metadata);
        var environment = new TransactionEnvironment(config, producerIds, markers, metadata, logger);
        var options = new RuntimeOptions("Transaction coordinator", config.CommitTimeoutMs, CompressionType.None);
        _runtime = new CoordinatorRuntime<TransactionShard>(
            new ShardHostEnvironment<TransactionShard>(options, () => new TransactionShard(environment), timeProvider, random, logger));
    }

    /// <inheritdoc/>
    public CoordinatorType Type => CoordinatorType.Transaction;

    /// <inheritdoc/>
    public string Topic => _topic.Name;

    /// <inheritdoc/>
    public bool IsLoaded => _runtime.IsLoaded;

    /// <summary>How long partitions took to load.</summary>
    public LoadTimes Loads => _runtime.Loads;

    /// <inheritdoc/>
    public int PartitionFor(string transactionalId) => _topic.PartitionFor(transactionalId);

    /// <inheritdoc/>
    public void StartServing(Partition partition) => StartServing(partition.TopicPartition.Partition, new PartitionCoordinatorLog(partition));

    /// <inheritdoc/>
    public void StopServing(int partition) => _runtime.StopServing(partition);

    /// <inheritdoc/>
    public Task<ErrorCode> EndTransactionAsync(int partition, TransactionEnd end) => _runtime.EndTransactionAsync(partition, end);

    /// <inheritdoc/>
    public void OnTopicsDeleted(IReadOnlyCollection<TopicImage> topics) => _topic.OnTopicsDeleted(topics);

    /// <summary>InitProducerId with a transactional id: fences whoever had it, and gives the producer its id and epoch.</summary>
    public async Task<InitProducerIdResponse> InitProducerIdAsync(InitProducerIdRequest request, short version, CancellationToken cancellation)
    {
        if (string.IsNullOrEmpty(request.TransactionalId))
        {
            return TransactionShard.Refused(ErrorCode.InvalidRequest);
        }

        if (request.TransactionTimeoutMs <= 0 || request.TransactionTimeoutMs > _config.MaxTimeoutMs)
        {
            return TransactionShard.Refused(ErrorCode.InvalidTransactionTimeout);
        }

        // Without one the shard refuses only who needs it.
        await _producerIds.PrepareAsync(cancellation).ConfigureAwait(false);
        InitProducerIdResponse response = await _runtime.RunIfSureAsync(PartitionFor(request.TransactionalId), TransactionShard.InitDecision, request)
            .ConfigureAwait(false);
        response.ErrorCode = ToClient(response.ErrorCode, version >= FencedErrorOfInitProducerId);
        return response;
    }

    /// <summary>
    /// Adds partitions to a producer's transaction, and opens one if none is open. COORDINATOR_NOT_AVAILABLE while this broker has not heard of one of
    /// them: when the transaction ends, it would pass for deleted and get no marker.
    /// </summary>
    public Task<PartitionsAnswer> AddPartitionsAsync(PartitionsInTransaction request) => request.TransactionalId.Length == 0
        ? Task.FromResult(new PartitionsAnswer(ErrorCode.InvalidRequest))
        : request.Partitions.Any(partition => _metadata.Image.Topics.Partition(partition) is null)
        ? Task.FromResult(new PartitionsAnswer(ErrorCode.CoordinatorNotAvailable))
        : _runtime.RunIfSureAsync(PartitionFor(request.TransactionalId), TransactionShard.AddDecision, request);

    /// <summary>Says whether partitions are part of a producer's transaction.</summary>
    public ValueTask<PartitionsAnswer> VerifyPartitionsAsync(PartitionsInTransaction request) => request.TransactionalId.Length == 0
        ? new ValueTask<PartitionsAnswer>(new PartitionsAnswer(ErrorCode.InvalidRequest))
        : _runtime.RunIfSureAsync(PartitionFor(request.TransactionalId), TransactionShard.VerifyDecision, request);

    /// <summary>EndTxn: answered once the end is decided for good. Its partitions hear of it afterwards.</summary>
    public async Task<EndTxnResponse> EndAsync(EndTxnRequest request, short version)
    {
        if (request.TransactionalId.Length == 0)
        {
            return TransactionShard.NotEnded(ErrorCode.InvalidRequest);
        }

        short clientVersion = version >= EpochBumpOfEndTxn ? TransactionState.EpochBumpVersion : (short)0;
        EndTxnResponse response = await _runtime.RunIfSureAsync(
            PartitionFor(request.TransactionalId), TransactionShard.EndDecision, new TransactionShard.EndCall(request, clientVersion)).ConfigureAwait(false);
        response.ErrorCode = ToClient(response.ErrorCode, version >= FencedErrorOfEndTxn);
        return response;
    }

    /// <summary>Stops to serve all partitions.</summary>
    public void Dispose() => _runtime.Dispose();

    /// <summary>Starts to serve the transactional ids of a partition. An empty log is served on return, another one once it is loaded.</summary>
    internal void StartServing(int partition, ICoordinatorLog log) => _runtime.StartServing(partition, log);

    /// <summary>Older clients know a fenced producer by another error.</summary>
    public static ErrorCode ToClient(ErrorCode error, bool knowsFenced) =>
        error == ErrorCode.ProducerFenced && !knowsFenced ? ErrorCode.InvalidProducerEpoch : error;
}
