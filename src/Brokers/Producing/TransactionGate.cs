using Compat.Brokers.Requests;
using Compat.Coordination.Transactions;
using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Brokers.Producing;

/// <summary>
/// Admits a transaction's first write to a partition only after the coordinator has confirmed that the partition is in the transaction (KIP-890).
/// With transaction protocol version 2, the gate adds the partition. Older clients add it themselves, and the gate verifies that.
/// </summary>
/// <param name="participation">Asks the coordinator.</param>
/// <param name="time">For the pauses between two attempts.</param>
/// <param name="verifies">transaction.partition.verification.enable.</param>
/// <param name="retryPause">add.partitions.to.txn.retry.backoff.ms.</param>
/// <param name="retryFor">add.partitions.to.txn.retry.backoff.max.ms.</param>
internal sealed class TransactionGate(
    ITransactionParticipation participation, TimeProvider time, Func<bool> verifies, TimeSpan retryPause, TimeSpan retryFor)
{
    private const short EpochBumpVersion = 2;

    // Half the time for which a coordinator holds another broker's request. Apache Kafka answers at once.
    private const int MinHeldMs = 5;

    /// <summary>Statistics of the requests to coordinators.</summary>
    public VerificationCounts Counts { get; } = new();

    /// <summary>Aborts a producer's lost transaction before its next one begins; null for no repair.</summary>
    public LostTransactions? Lost { get; init; }

    /// <summary>The capabilities of a request's producer, given the first version of its API with each of them.</summary>
    public static TransactionClient ClientOf(RequestContext context, short addingVersion, short abortableVersion)
    {
        if (context.ApiVersion >= addingVersion)
        {
            return TransactionClient.AddsByWriting;
        }

        if (context.ApiVersion >= abortableVersion)
        {
            return TransactionClient.KnowsAbortable;
        }

        return context.ClientGets(Departures.AbortAtMissingPartition) ? TransactionClient.AbortsAtUnknownProducer : TransactionClient.Old;
    }

    /// <summary>Opens partitions to a producer's transaction.</summary>
    /// <param name="transactionalId">The transactional id.</param>
    /// <param name="producerId">The producer.</param>
    /// <param name="epoch">Its epoch.</param>
    /// <param name="partitions">The partitions, which this broker leads.</param>
    /// <param name="client">The client's capabilities.</param>
    /// <returns>The errors of the partitions that the producer may not write to.</returns>
    public async ValueTask<IReadOnlyDictionary<TopicPartition, ErrorCode>> EnterAsync(
        string transactionalId, long producerId, short epoch, IReadOnlyCollection<Partition> partitions, TransactionClient client)
    {
        bool isAdding = client == TransactionClient.AddsByWriting;
        var errors = new Dictionary<TopicPartition, ErrorCode>();
        if (!isAdding && !verifies())
        {
            return errors;
        }

        var asked = new Dictionary<TopicPartition, (Partition Partition, int LeaderEpoch, TransactionVerification Verification)>();
        foreach (Partition partition in partitions)
        {
            int leaderEpoch = partition.LeaderEpoch;
            ErrorCode error = partition.Log.BeginVerification(producerId, epoch, isAdding, out TransactionVerification? verification);
            if (error == ErrorCode.None && verification is null && !isAdding && Lost is not null)
            {
                // With protocol version 2, the epoch already shows that the write continues the open transaction.
                error = await Lost.CheckInheritedAsync(partition, transactionalId, producerId);
            }

            if (error != ErrorCode.None)
            {
                errors[partition.TopicPartition] = error;
            }
            else if (verification is not null)
            {
                asked[partition.TopicPartition] = (partition, leaderEpoch, verification);
            }
        }

        if (asked.Count > 0)
        {
            var request = new PartitionsInTransaction(transactionalId, producerId, epoch, asked.Keys, isAdding ? EpochBumpVersion : (short)0);
            long start = time.GetTimestamp();
            AddPartitionsResult answer = isAdding ? await AddAsync(request) : await participation.VerifyAsync(request);
            Counts.Add(time.GetElapsedTime(start), asked.Keys.Count(partition => answer.Of(partition) != ErrorCode.None));
            foreach ((TopicPartition topicPartition, (Partition partition, int leaderEpoch, TransactionVerification verification)) in asked)
            {
                ErrorCode error = answer.Of(topicPartition);
                if (error == ErrorCode.None && Lost is not null)
                {
                    error = await Lost.AbortEarlierAsync(partition, producerId, epoch);
                }

                // As a follower, the log may have dropped the verification. The append would then fail with an error that ends the transaction.
                if (error == ErrorCode.None && partition.LeaderEpoch != leaderEpoch)
                {
                    error = ErrorCode.NotLeaderOrFollower;
                }

                partition.Log.EndVerification(verification, error == ErrorCode.None);
                if (error != ErrorCode.None)
                {
                    errors[topicPartition] = ToWriter(error, client);
                }
            }
        }

        return errors;
    }

    /// <summary>Adds partitions. It retries while the previous transaction completes, because the client's own backoff would take longer.</summary>
    private async Task<AddPartitionsResult> AddAsync(PartitionsInTransaction request)
    {
        long start = time.GetTimestamp();
        while (true)
        {
            long asked = time.GetTimestamp();
            AddPartitionsResult answer = await participation.AddAsync(request);
            if (answer.Error != ErrorCode.ConcurrentTransactions || time.GetElapsedTime(start) >= retryFor)
            {
                return answer;
            }

            // A coordinator that holds the request answers as soon as the markers are written, and a pause would miss that moment.
            if (time.GetElapsedTime(asked).TotalMilliseconds < MinHeldMs)
            {
                await Task.Delay(retryPause, time, CancellationToken.None);
            }
        }
    }

    /// <summary>Translates the coordinator's error to one that a producer understands.</summary>
    private static ErrorCode ToWriter(ErrorCode error, TransactionClient client) => error switch
    {
        ErrorCode.ProducerFenced => ErrorCode.InvalidProducerEpoch,
        ErrorCode.TransactionAbortable when client == TransactionClient.Old => ErrorCode.InvalidTxnState,
        ErrorCode.TransactionAbortable when client == TransactionClient.AbortsAtUnknownProducer => ErrorCode.UnknownProducerId,
        _ => error,
    };
}

/// <summary>The capabilities of a transactional producer, derived from its request version and its software.</summary>
internal enum TransactionClient
{
    /// <summary>It adds partitions to the transaction itself.</summary>
    Old,

    /// <summary>It also aborts after UNKNOWN_PRODUCER_ID, and raises its epoch.</summary>
    AbortsAtUnknownProducer,

    /// <summary>It adds partitions itself, and knows TRANSACTION_ABORTABLE.</summary>
    KnowsAbortable,

    /// <summary>Its writes add partitions to the transaction implicitly.</summary>
    AddsByWriting,
}
