using Compat.Coordination.Logs;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;
using Question = Compat.Wire.Messages.ListTransactionsRequest.OpenTransaction;
using Shard = Compat.Wire.Messages.ListTransactionsRequest.CoordinatorPartition;

namespace Compat.Coordination.Transactions;

/// <summary>Asks transaction coordinators for their verdicts on open transactions.</summary>
internal sealed class TransactionSurvey(TransactionCoordinator coordinator, ClusterLogs logs)
{
    /// <summary>Combines the verdicts of several coordinators. At most one has the producer, which is unknown only if all say so.</summary>
    public static List<TransactionVerdict> Combine(List<TransactionVerdict>[] answers)
    {
        return [.. answers[0].Select((_, index) => answers.Select(answer => answer[index]).Aggregate(Choose))];

        static TransactionVerdict Choose(TransactionVerdict one, TransactionVerdict other) =>
            one is TransactionVerdict.Alive or TransactionVerdict.Lost || other == TransactionVerdict.UnknownProducer ? one : other;
    }

    /// <summary>One verdict for each question. Without a transactional id, which logs do not store, all coordinators are asked.</summary>
    public async Task<List<TransactionVerdict>> RunAsync(List<Question> questions, string? transactionalId)
    {
        if (questions.Count == 0 || !logs.Topics.TryGet(coordinator.Topic, out TopicImage? topic))
        {
            return questions.ConvertAll(_ => TransactionVerdict.Undecided);
        }

        List<TransactionVerdict>[] answers = await Task.WhenAll(
            from index in Enumerable.Range(0, topic.Partitions.Length)
            where transactionalId is null || index == coordinator.PartitionFor(transactionalId)
            let partition = topic.Partitions[index]
            group new Shard { Partition = index, LeaderEpoch = partition.LeaderEpoch } by partition.Leader into led
            select AskAsync(led.Key, [.. led], questions)).ConfigureAwait(false);
        return Combine(answers);
    }

    private async Task<List<TransactionVerdict>> AskAsync(int brokerId, List<Shard> shards, List<Question> questions)
    {
        // The filter keeps the response small if the broker ignores the tagged fields.
        var request = new ListTransactionsRequest { ProducerIdFilters = [questions[0].ProducerId], OpenTransactions = questions, Coordinators = shards };
        ListTransactionsResponse? response = brokerId switch
        {
            < 0 => null,
            _ when brokerId == logs.NodeId => await coordinator.ListAsync(request).ConfigureAwait(false),
            _ => await logs.AskAsync(brokerId, request).ConfigureAwait(false),
        };
        if (response?.Verdicts.Count == questions.Count)
        {
            return response.Verdicts.ConvertAll(verdict => (TransactionVerdict)verdict);
        }

        return questions.ConvertAll(_ => response is null ? TransactionVerdict.Undecided : TransactionVerdict.Refused);
    }
}
