using Compat.Coordination.Logs;
using Compat.Coordination.Runtime;
using Compat.Coordination.Transactions.Migration;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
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
/// A partitioned coordinator may already have a successor. It must not wrongly report a producer as fenced or a transaction as committed, so it responds only while its
/// leadership is certain.
/// </remarks>
/// <param name="config">The configuration.</param>
/// <param name="producerIds">The source of new producer ids.</param>
/// <param name="markers">Writes commit and abort markers.</param>
/// <param name="metadata">The cluster's metadata.</param>
/// <param name="time">The clocks.</param>
/// <param name="random">Seeds the shards.</param>
/// <param name="logger">The log.</param>
public sealed partial class TransactionCoordinator(
    TransactionCoordinatorConfig config, ProducerIdManager producerIds, ITransactionMarkers markers, MetadataLoader metadata, TimeProvider time, Random random, ILogger logger)
    : Coordinator(
        CoordinatorType.Transaction,
        new CoordinatorTopic(TopicName.TransactionState, config.TopicPartitions, metadata),
        new RuntimeOptions("Transaction coordinator", config.CommitTimeoutMs, CompressionType.None)
        {
            EffectOfLoss = "Each transactional id without a later record has its producer fenced and its open transaction aborted. Restart those producers.",
        },
        time,
        random,
        logger)
{
    private const short FencedErrorOfInitProducerId = 4;
    private const short FencedErrorOfEndTxn = 2;
    private const short EpochBumpOfEndTxn = 5;

    /// <summary>Searches the partitions for loaded producers; null for no comparison.</summary>
    public ProducerSearch? Search { get; init; }

    /// <summary>Resolves the transactions that an earlier release has left unfinished; null to take their records as they are.</summary>
    internal CommitMigration? Migration { get; init; }

    /// <summary>InitProducerId with a transactional id: fences the previous producer, and gives the new one its id and epoch.</summary>
    public async Task<InitProducerIdResponse> InitProducerIdAsync(InitProducerIdRequest request, short version, CancellationToken cancellation)
    {
        if (string.IsNullOrEmpty(request.TransactionalId))
        {
            return request.Refuse(ErrorCode.InvalidRequest);
        }

        if (request.TransactionTimeoutMs <= 0 || request.TransactionTimeoutMs > config.MaxTimeoutMs)
        {
            return request.Refuse(ErrorCode.InvalidTransactionTimeout);
        }

        // If no producer id is available, the shard refuses only the requests that need one.
        await producerIds.PrepareAsync(cancellation).ConfigureAwait(false);
        int partition = PartitionFor(request.TransactionalId);
        InitProducerIdResponse response = await Runtime.RunIfSureAsync(partition, TransactionShard.InitDecision, request).ConfigureAwait(false);
        response.ErrorCode = ToClient(response.ErrorCode, version >= FencedErrorOfInitProducerId);
        return response;
    }

    /// <summary>
    /// Adds partitions to a producer's transaction, and opens one if necessary. It returns COORDINATOR_NOT_AVAILABLE while this broker does not know one of them, because
    /// that partition would count as deleted and get no marker.
    /// </summary>
    public Task<AddPartitionsResult> AddPartitionsAsync(PartitionsInTransaction request) => request.TransactionalId.Length == 0
        ? Task.FromResult(new AddPartitionsResult(ErrorCode.InvalidRequest))
        : request.Partitions.Any(partition => Metadata.Image.Topics.Partition(partition) is null)
        ? Task.FromResult(new AddPartitionsResult(ErrorCode.CoordinatorNotAvailable))
        : Runtime.RunIfSureAsync(PartitionFor(request.TransactionalId), TransactionShard.AddDecision, request);

    /// <summary>Checks whether partitions are part of a producer's transaction.</summary>
    public ValueTask<AddPartitionsResult> VerifyPartitionsAsync(PartitionsInTransaction request) => request.TransactionalId.Length == 0
        ? new ValueTask<AddPartitionsResult>(new AddPartitionsResult(ErrorCode.InvalidRequest))
        : Runtime.RunIfSureAsync(PartitionFor(request.TransactionalId), TransactionShard.VerifyDecision, request);

    /// <summary>EndTxn: completes when the result is committed. The markers are written afterwards.</summary>
    public async Task<EndTxnResponse> EndAsync(EndTxnRequest request, short version)
    {
        if (request.TransactionalId.Length == 0)
        {
            return request.Refuse(ErrorCode.InvalidRequest);
        }

        short clientVersion = version >= EpochBumpOfEndTxn ? TransactionState.EpochBumpVersion : (short)0;
        EndTxnResponse response = await Runtime.RunIfSureAsync(
            PartitionFor(request.TransactionalId), TransactionShard.EndDecision, new TransactionShard.EndCall(request, clientVersion)).ConfigureAwait(false);
        response.ErrorCode = ToClient(response.ErrorCode, version >= FencedErrorOfEndTxn);
        return response;
    }

    /// <summary>Older clients expect INVALID_PRODUCER_EPOCH instead of PRODUCER_FENCED.</summary>
    public static ErrorCode ToClient(ErrorCode error, bool knowsFenced) =>
        error == ErrorCode.ProducerFenced && !knowsFenced ? ErrorCode.InvalidProducerEpoch : error;

    /// <inheritdoc cref="TransactionShard.ReportTimeout"/>
    internal Func<string, int, string?>? ReportTimeout { get; init; }

    private protected override ICoordinatorShard NewShard() =>
        new TransactionShard(config, producerIds, markers, Metadata, Logger) { Migration = Migration, Search = Search, ReportTimeout = ReportTimeout };
}
