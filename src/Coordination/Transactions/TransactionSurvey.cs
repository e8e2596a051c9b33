using System.Globalization;
using Compat.Coordination.Logs;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Description = Compat.Wire.Messages.DescribeTransactionsResponse.TransactionStateData;

namespace Compat.Coordination.Transactions;

/// <summary>Asks all transaction coordinators about producer ids, because a log does not name the transactional id.</summary>
internal sealed class TransactionSurvey(TransactionCoordinator coordinator, ClusterLogs logs)
{
    /// <summary>The state of each producer, and whether every coordinator has answered. Only then is a missing producer unknown.</summary>
    public async Task<(List<Description> Found, bool IsComplete)> RunAsync(List<long> producerIds)
    {
        if (!logs.Topics.TryGet(coordinator.Topic, out TopicImage? topic))
        {
            return ([], false);
        }

        List<Description>?[] answers = await Task.WhenAll(
            from index in Enumerable.Range(0, topic.Partitions.Length)
            let partition = topic.Partitions[index]
            group new PartitionEpoch(new TopicPartition(topic.Name, index), topic.Id, partition.LeaderEpoch) by partition.Leader into led
            select AskAsync(led.Key, [.. led], producerIds)).ConfigureAwait(false);
        return ([.. answers.SelectMany(answer => answer ?? [])], answers.All(answer => answer is not null));
    }

    private async Task<List<Description>?> AskAsync(int brokerId, List<PartitionEpoch> shards, List<long> producerIds)
    {
        if (brokerId < 0 || !await IsServingAsync(brokerId, shards).ConfigureAwait(false))
        {
            return null;
        }

        var request = new ListTransactionsRequest { ProducerIdFilters = producerIds };
        ListTransactionsResponse? listed = brokerId == logs.NodeId
            ? await coordinator.ListAsync(request).ConfigureAwait(false)
            : await logs.AskAsync(brokerId, request).ConfigureAwait(false);
        if (listed is not { ErrorCode: ErrorCode.None })
        {
            return null;
        }

        // A broker with stale metadata may also list shards that it no longer leads.
        List<string> ids = [.. listed.TransactionStates.Select(state => state.TransactionalId).Where(id => IsIn(shards, id))];
        List<Description>? found = await DescribeAsync(brokerId, ids).ConfigureAwait(false);
        return await IsServingAsync(brokerId, shards).ConfigureAwait(false) ? found : null;
    }

    /// <summary>
    /// ListTransactions silently omits shards that a broker does not serve, and ids that the ACLs hide. DescribeTransactions reports both, so
    /// it is sent for an arbitrary id of each shard.
    /// </summary>
    private async Task<bool> IsServingAsync(int brokerId, List<PartitionEpoch> shards)
    {
        Dictionary<PartitionEpoch, long> ends = await logs.FindEpochEndsAsync(shards).ConfigureAwait(false);
        return shards.TrueForAll(shard => ends.GetValueOrDefault(shard) == long.MaxValue)
            && await DescribeAsync(brokerId, ProbeIds(shards)).ConfigureAwait(false) is not null;
    }

    private bool IsIn(List<PartitionEpoch> shards, string transactionalId) =>
        shards.Exists(shard => shard.Partition.Partition == coordinator.PartitionFor(transactionalId));

    // Consecutive numbers hash almost evenly. A shard that none of them reaches was added later and has no ids.
    private List<string> ProbeIds(List<PartitionEpoch> shards)
    {
        const int MaxCandidates = 1_000_000;
        return
        [
            .. Enumerable.Range(0, MaxCandidates)
                .Select(number => number.ToString(CultureInfo.InvariantCulture))
                .DistinctBy(coordinator.PartitionFor)
                .Where(id => IsIn(shards, id))
                .Take(shards.Count),
        ];
    }

    /// <summary>The ids that exist; null unless the broker has answered for all.</summary>
    private async Task<List<Description>?> DescribeAsync(int brokerId, List<string> transactionalIds)
    {
        var request = new DescribeTransactionsRequest { TransactionalIds = transactionalIds };
        DescribeTransactionsResponse? response = brokerId == logs.NodeId
            ? await coordinator.DescribeAsync(request).ConfigureAwait(false)
            : await logs.AskAsync(brokerId, request).ConfigureAwait(false);
        int? answered = response?.TransactionStates.Count(state => state.ErrorCode is ErrorCode.None or ErrorCode.TransactionalIdNotFound);
        return answered == transactionalIds.Count ? response!.TransactionStates.FindAll(state => state.ErrorCode == ErrorCode.None) : null;
    }
}
