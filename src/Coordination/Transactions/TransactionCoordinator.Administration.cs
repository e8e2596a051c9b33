using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Text.Patterns;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Transactions;

/// <summary>The admin APIs.</summary>
public sealed partial class TransactionCoordinator
{
    /// <summary>DescribeTransactions: one description per transactional id, in request order.</summary>
    public async ValueTask<DescribeTransactionsResponse> DescribeAsync(DescribeTransactionsRequest request)
    {
        var response = new DescribeTransactionsResponse();
        foreach (string transactionalId in request.TransactionalIds)
        {
            response.TransactionStates.Add(transactionalId.Length == 0
                ? new() { TransactionalId = transactionalId, ErrorCode = ErrorCode.InvalidRequest }
                : await Runtime.RunIfSureAsync(PartitionFor(transactionalId), TransactionShard.DescribeDecision, transactionalId).ConfigureAwait(false));
        }

        return response;
    }

    /// <summary>ListTransactions: the transactional ids of all locally led partitions that pass the filters.</summary>
    public async ValueTask<ListTransactionsResponse> ListAsync(ListTransactionsRequest request)
    {
        if (request.OpenTransactions.Count > 0)
        {
            return await JudgeAsync(request).ConfigureAwait(false);
        }

        UserPattern? pattern = null;
        if (!string.IsNullOrEmpty(request.TransactionalIdPattern) && !UserPattern.TryParse(request.TransactionalIdPattern, PatternDialect.Re2, out pattern, out _))
        {
            return request.Refuse(ErrorCode.InvalidRegularExpression);
        }

        var response = new ListTransactionsResponse();
        HashSet<TransactionStatus>? states = request.StateFilters.Count == 0 ? null : [];
        foreach (string name in request.StateFilters)
        {
            // Only Kafka's exact names are valid. Enum.TryParse would also accept numbers.
            if (Enum.TryParse(name, out TransactionStatus state) && state.ToString() == name)
            {
                states!.Add(state);
            }
            else
            {
                response.UnknownStateFilters.Add(name);
            }
        }

        var call = new TransactionShard.ListCall(
            states, request.ProducerIdFilters.Count == 0 ? null : request.ProducerIdFilters.ToHashSet(), request.DurationFilter);
        foreach (ListTransactionsResponse shard in await Runtime.RunOnAllAsync(TransactionShard.ListDecision, call).ConfigureAwait(false))
        {
            if (shard.ErrorCode is not (ErrorCode.None or ErrorCode.NotCoordinator))
            {
                return shard;
            }

            response.TransactionStates.AddRange(shard.TransactionStates);
        }

        return pattern is null ? response : await Task.Run(() => KeepMatching(response, pattern)).ConfigureAwait(false);
    }

    /// <summary>The number of local transactional ids in each state, keyed by the state names of ListTransactions.</summary>
    public async ValueTask<IReadOnlyDictionary<string, int>> CountAsync()
    {
        List<Dictionary<TransactionStatus, int>> shards = await Runtime.RunOnAllAsync(TransactionShard.CountDecision, null).ConfigureAwait(false);
        return Enum.GetValues<TransactionStatus>()
            .Where(state => state < TransactionStatus.Dead)
            .ToDictionary(state => state.ToString(), state => shards.Sum(counts => counts.GetValueOrDefault(state)));
    }

    /// <summary>
    /// Keeps the open transactions of a partition of <c>__transaction_state</c> from committing, because a restore has removed their records.
    /// False if this broker does not serve the partition yet, or markers are still being written.
    /// </summary>
    public async Task<bool> ForbidCommitsAsync(int partition)
    {
        var decision = new Decision<TransactionShard, object?, AddPartitionsResult>(
            "forbid-commits", static (shard, _, turn) => shard.ForbidCommits(turn), static (_, error) => new AddPartitionsResult(error));
        return (await Runtime.RunAsync(partition, decision, null).ConfigureAwait(false)).Error == ErrorCode.None;
    }

    /// <summary>
    /// Lets a producer continue with the id and epoch that it had before a restore. Its open transaction cannot commit.
    /// False if this broker does not serve the transactional id yet, or markers are still being written.
    /// </summary>
    public async Task<bool> ResumeProducerAsync(string transactionalId, TransactionLogValue former)
    {
        var decision = new Decision<TransactionShard, TransactionState, AddPartitionsResult>(
            "resume-producer", (shard, state, turn) => shard.ResumeProducer(transactionalId, state, turn), static (_, error) => new AddPartitionsResult(error));
        AddPartitionsResult result = await Runtime.RunAsync(PartitionFor(transactionalId), decision, TransactionRecord.StateOf(former)).ConfigureAwait(false);
        return result.Error == ErrorCode.None;
    }

    /// <summary>Answers a <see cref="TransactionSurvey"/>.</summary>
    private async Task<ListTransactionsResponse> JudgeAsync(ListTransactionsRequest request)
    {
        int partitions = Metadata.Image.Topics.TryGet(Topic, out TopicImage? topic) ? topic.Partitions.Length : 0;
        if (request.Coordinators.Count == 0 || request.Coordinators.Count > partitions)
        {
            return request.Refuse(ErrorCode.InvalidRequest);
        }

        List<TransactionVerdict>[] shards = await Task.WhenAll(
            from shard in request.Coordinators
            let call = new TransactionShard.JudgeCall(request.OpenTransactions, shard.LeaderEpoch)
            select Runtime.RunIfSureAsync(shard.Partition, TransactionShard.JudgeDecision, call).AsTask()).ConfigureAwait(false);
        return new ListTransactionsResponse { Verdicts = TransactionSurvey.Combine(shards).ConvertAll(verdict => (sbyte)verdict) };
    }

    // Runs outside the shards, so that a slow pattern delays no transaction.
    private static ListTransactionsResponse KeepMatching(ListTransactionsResponse response, UserPattern pattern)
    {
        bool? isMatch = true;
        response.TransactionStates.RemoveAll(state => isMatch is not null && (isMatch = pattern.Matches(state.TransactionalId)) == false);
        return isMatch is null ? new ListTransactionsResponse { ErrorCode = ErrorCode.InvalidRegularExpression } : response;
    }
}
