using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Logs;

/// <summary>Finds a producer's epochs and open transactions in all reachable partitions.</summary>
/// <param name="logs">The cluster's logs.</param>
public sealed class ProducerSearch(ClusterLogs logs)
{
    private readonly Lock _lock = new();
    private TopicsImage? _readFor;
    private Task<RemoteProducers>? _remote;

    /// <summary>Discards what other brokers have reported, so that later results are newer than this call.</summary>
    internal void Invalidate()
    {
        lock (_lock)
        {
            _remote = null;
        }
    }

    /// <summary>The producer's state in each partition, and whether a later search could reach more partitions.</summary>
    internal async Task<(List<ProducerInPartition> Found, bool IsPartial)> FindAsync(long producerId)
    {
        RemoteProducers remote = await GetRemoteAsync().ConfigureAwait(false);
        List<ProducerInPartition> found = [.. remote.ByProducer[producerId]];
        foreach (Partition replica in logs.Replicas.All)
        {
            if (replica.Log.FindProducer(producerId) is { } producer)
            {
                // Any other replica may still receive the marker.
                bool isCurrent = replica.IsSureToLead || replica.Registration.Replicas.Length == 1;
                bool isOpen = isCurrent && producer.TransactionStartOffset >= replica.LoadedEndOffset;
                found.Add(new ProducerInPartition(replica.TopicPartition, producerId, producer.ProducerEpoch, isOpen));
            }
        }

        return (found, remote.HasFailures || remote.HasOfflinePartitions);
    }

    // All producers of a loaded coordinator share one reading until the topics change.
    private Task<RemoteProducers> GetRemoteAsync()
    {
        lock (_lock)
        {
            TopicsImage topics = logs.Topics;
            if (_remote is null or { IsFaulted: true } or { IsCompletedSuccessfully: true, Result.HasFailures: true } || _readFor != topics)
            {
                _readFor = topics;
                _remote = Task.Run(() => ReadRemoteAsync(topics));
            }

            return _remote;
        }
    }

    private async Task<RemoteProducers> ReadRemoteAsync(TopicsImage topics)
    {
        List<IGrouping<int, TopicPartition>> byLeader =
        [
            .. from topic in topics.ById.Select(entry => entry.Value)
               from index in Enumerable.Range(0, topic.Partitions.Length)
               let partition = new TopicPartition(topic.Name, index)
               where !IsKnownLocally(partition, topic.Partitions[index])
               group partition by topic.Partitions[index].Leader,
        ];
        DescribeProducersResponse?[] responses = await Task.WhenAll(
            byLeader.Where(led => led.Key >= 0).Select(led => logs.AskAsync(led.Key, ToRequest(led)))).ConfigureAwait(false);
        var answered = responses.SelectMany(response => response?.Topics ?? []).ToList();

        // Epoch 0 is above no coordinator's epoch. Leaving it out drops nearly all producers without transactions.
        IEnumerable<ProducerInPartition> producers =
            from topic in answered
            from partition in topic.Partitions
            from producer in partition.ActiveProducers
            let isOpen = producer.CurrentTxnStartOffset >= 0
            where isOpen || producer.ProducerEpoch > 0
            select new ProducerInPartition(new TopicPartition(topic.Name, partition.PartitionIndex), producer.ProducerId, producer.ProducerEpoch, isOpen);

        // Another attempt does not help against a missing right.
        bool hasFailures = responses.Any(response => response is null) || answered
            .SelectMany(topic => topic.Partitions)
            .Any(partition => partition.ErrorCode is not (ErrorCode.None or ErrorCode.TopicAuthorizationFailed));
        return new RemoteProducers(producers.ToLookup(producer => producer.ProducerId), hasFailures, byLeader.Exists(led => led.Key < 0));
    }

    // An in-sync follower has all epochs, but only its leader can confirm that a transaction is still open.
    private bool IsKnownLocally(TopicPartition partition, PartitionRegistration registration) =>
        registration.Leader == logs.NodeId
        || (registration.Isr.Contains(logs.NodeId) && logs.Replicas.TryGet(partition, out Partition? local) && local.Log.OldestTransactionMs is null);

    private static DescribeProducersRequest ToRequest(IEnumerable<TopicPartition> partitions) => new()
    {
        Topics =
        [
            .. partitions.GroupBy(partition => partition.Topic, partition => partition.Partition)
                .Select(topic => new DescribeProducersRequest.TopicRequest { Name = topic.Key, PartitionIndexes = [.. topic] }),
        ],
    };

    private sealed record RemoteProducers(ILookup<long, ProducerInPartition> ByProducer, bool HasFailures, bool HasOfflinePartitions);
}

/// <summary>A producer's latest epoch in a partition, and whether its transaction is certainly open there.</summary>
internal sealed record ProducerInPartition(TopicPartition Partition, long ProducerId, int Epoch, bool IsOpen);
