using Compat.Cluster.Tests.Histories.Transactions;
using Confluent.Kafka;

namespace Compat.Cluster.Tests.Workloads.Transactions;

/// <summary>
/// A copy of an application that makes of each committed record of one topic a record of another, exactly once: results and offsets are committed in one
/// transaction. It throws a <see cref="KafkaException"/> when it cannot go on, and then starts again as another copy.
/// </summary>
/// <param name="clients">Makes its clients.</param>
/// <param name="history">Where it notes what it does.</param>
/// <param name="work">The topics.</param>
/// <param name="nextValue">Gives a value that no other record has.</param>
internal sealed class TransformingCopy(TransactionalClients clients, TransactionHistory history, Transformation work, Func<long> nextValue)
{
    /// <summary>The most records of a transaction.</summary>
    public const int RecordsATransaction = 750;

    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan TakingTime = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan CallLimit = TimeSpan.FromSeconds(20);

    private readonly List<ConsumeResult<long, long>> _taken = [];
    private ObservedReader _reader = history.NewReader(isCommitted: true);

    /// <summary>Works until it is told to stop.</summary>
    /// <param name="group">The group of all copies.</param>
    /// <param name="transactionalId">The transactional id, which no other copy has at the same time.</param>
    /// <param name="stop">Tells it.</param>
    /// <param name="giveUp">Ends calls that would be repeated for ever.</param>
    /// <param name="leavesOpen">Whether it ends in the middle of a transaction then.</param>
    public void Run(string group, string transactionalId, CancellationToken stop, CancellationToken giveUp, bool leavesOpen = false)
    {
        using ObservedProducer producer = new(clients.NewProducer(transactionalId), history.NewWriter(), giveUp);
        producer.Init();
        IConsumer<long, long> consumer = clients.NewMember(group, builder => builder
            .SetPartitionsAssignedHandler((_, _) => _reader = history.NewReader(isCommitted: true))
            .SetPartitionsRevokedHandler((_, partitions) => Forget(partitions))
            .SetPartitionsLostHandler((_, partitions) => Forget(partitions)));
        using FreedLater end = new(consumer);
        consumer.Subscribe(work.Input);
        try
        {
            while (!stop.IsCancellationRequested)
            {
                Take(consumer, stop);
                if (_taken.Count > 0 && !producer.TryRun(() => Transform(producer, consumer)))
                {
                    Rewind(consumer);
                }
                else if (clients.CommitsBeside)
                {
                    // For the next commit in the background. Results may be doubled by that, and none is missing.
                    _taken.ForEach(consumer.StoreOffset);
                }

                _taken.Clear();
            }

            if (leavesOpen)
            {
                Take(consumer, giveUp);
                producer.Begin();
                Transform(producer, consumer);
                producer.Flush();
            }
        }
        finally
        {
            // Always: without it librdkafka may wait for ever for the end of a rebalance.
            consumer.CloseInTime();
        }
    }

    private void Take(IConsumer<long, long> consumer, CancellationToken stop)
    {
        long start = TimeProvider.System.GetTimestamp();
        while (_taken.Count < RecordsATransaction && !stop.IsCancellationRequested && TimeProvider.System.GetElapsedTime(start) < TakingTime)
        {
            try
            {
                if (consumer.Consume(PollTimeout) is { } record)
                {
                    _reader.Read($"{work.Input}-{record.Partition.Value}", record.Offset, record.Message.Value);
                    _taken.Add(record);
                }
            }
            catch (ConsumeException e) when (!e.Error.IsFatal)
            {
                clients.OnError(work.Input, e.Error);
            }
        }
    }

    private void Transform(ObservedProducer producer, IConsumer<long, long> consumer)
    {
        foreach (ConsumeResult<long, long> record in _taken)
        {
            producer.Write(work.Output, record.Partition, nextValue(), source: record.Message.Value);
        }

        if (!clients.CommitsBeside && _taken.Count > 0)
        {
            producer.SendOffsets(
                _taken.GroupBy(record => record.TopicPartition).Select(partition => new TopicPartitionOffset(partition.Key, partition.Max(record => record.Offset.Value) + 1)),
                consumer.ConsumerGroupMetadata);
        }
    }

    /// <summary>What another copy reads by now is not this one's to transform.</summary>
    private void Forget(List<TopicPartitionOffset> partitions) => _taken.RemoveAll(record => partitions.Exists(gone => gone.TopicPartition == record.TopicPartition));

    /// <summary>Goes back to what is committed.</summary>
    private void Rewind(IConsumer<long, long> consumer)
    {
        foreach (TopicPartitionOffset committed in consumer.Committed(consumer.Assignment, CallLimit))
        {
            consumer.Seek(committed.Offset == Offset.Unset ? new TopicPartitionOffset(committed.TopicPartition, Offset.Beginning) : committed);
        }

        _reader = history.NewReader(isCommitted: true);
    }
}
