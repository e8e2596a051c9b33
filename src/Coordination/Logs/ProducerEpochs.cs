using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Coordination.Logs;

/// <summary>Finds the highest epoch that a producer has in any reachable partition.</summary>
/// <param name="logs">The cluster's logs.</param>
public sealed class ProducerEpochs(ClusterLogs logs)
{
    private readonly Lock _lock = new();
    private TopicsImage? _readFor;
    private Task<RemoteEpochs>? _remote;

    /// <summary>The epoch, or -1. Epochs that began after the latest election may be missed.</summary>
    internal async Task<int> FindHighestAsync(long producerId)
    {
        RemoteEpochs remote = await GetRemoteAsync().ConfigureAwait(false);
        int highest = remote.ByProducer.GetValueOrDefault(producerId, RecordBatch.NoProducerEpoch);
        foreach (Partition replica in logs.Replicas.All)
        {
            highest = Math.Max(highest, replica.Log.FindProducer(producerId)?.ProducerEpoch ?? RecordBatch.NoProducerEpoch);
        }

        return highest;
    }

    // A coordinator loses records only with an election, so all producers share one reading until the topics change.
    private Task<RemoteEpochs> GetRemoteAsync()
    {
        lock (_lock)
        {
            TopicsImage topics = logs.Topics;
            if (_remote is null or { IsFaulted: true } or { IsCompletedSuccessfully: true, Result.IsComplete: false } || _readFor != topics)
            {
                _readFor = topics;
                _remote = ReadRemoteAsync(topics);
            }

            return _remote;
        }
    }

    private async Task<RemoteEpochs> ReadRemoteAsync(TopicsImage topics)
    {
        DescribeProducersResponse?[] responses = await Task.WhenAll(
            from topic in topics.ById.Select(entry => entry.Value)
            from index in Enumerable.Range(0, topic.Partitions.Length)
            let partition = topic.Partitions[index]
            where partition.Leader >= 0 && !partition.Isr.Contains(logs.NodeId)
            group new TopicPartition(topic.Name, index) by partition.Leader into led
            select logs.AskAsync(led.Key, ToRequest(led))).ConfigureAwait(false);
        var partitions = responses.SelectMany(response => response?.Topics ?? []).SelectMany(topic => topic.Partitions).ToList();

        // Epoch 0 is above no coordinator's epoch. Leaving it out drops nearly all producers without transactions.
        Dictionary<long, int> epochs = [];
        foreach (var producer in partitions.SelectMany(partition => partition.ActiveProducers).Where(producer => producer.ProducerEpoch > 0))
        {
            epochs[producer.ProducerId] = Math.Max(producer.ProducerEpoch, epochs.GetValueOrDefault(producer.ProducerId));
        }

        bool isComplete = responses.All(response => response is not null) && partitions.All(partition => partition.ErrorCode == ErrorCode.None);
        return new RemoteEpochs(epochs, isComplete);
    }

    private static DescribeProducersRequest ToRequest(IEnumerable<TopicPartition> partitions) => new()
    {
        Topics =
        [
            .. partitions.GroupBy(partition => partition.Topic, partition => partition.Partition)
                .Select(topic => new DescribeProducersRequest.TopicRequest { Name = topic.Key, PartitionIndexes = [.. topic] }),
        ],
    };

    private sealed record RemoteEpochs(Dictionary<long, int> ByProducer, bool IsComplete);
}
