using Compat.Cluster.Tests.Histories.Transactions;
using Confluent.Kafka;

namespace Compat.Cluster.Tests.Workloads.Transactions;

/// <summary>Reads the input and the results of an application from their beginning, notes both, and counts which records have a result.</summary>
/// <param name="clients">Makes its consumer.</param>
/// <param name="reader">Where it notes what it reads.</param>
/// <param name="work">The topics.</param>
/// <param name="partitions">The partitions of each.</param>
internal sealed class TransformationReader(TransactionalClients clients, ObservedReader reader, Transformation work, int partitions)
{
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(50);

    private readonly HashSet<long> _missing = [];
    private readonly HashSet<long> _early = [];
    private readonly Dictionary<string, long> _next = [];
    private int _results;

    /// <summary>How many results there are, doubled ones included.</summary>
    public int Results => Volatile.Read(ref _results);

    /// <summary>Whether every record that was read has a result.</summary>
    public bool HasAllResults => _missing.Count == 0;

    /// <summary>Whether everything below the ends was read.</summary>
    public bool IsAt(IEnumerable<PartitionEnd> ends) => ends.All(end => _next.GetValueOrDefault(end.Partition) >= end.LastStableOffset);

    /// <summary>Reads until it is told to stop, and after each poll looks whether it may.</summary>
    public void Read(Func<bool> isOver)
    {
        IConsumer<long, long> consumer = clients.NewReader("reader", reader.IsCommitted ? IsolationLevel.ReadCommitted : IsolationLevel.ReadUncommitted);
        using FreedLater end = new(consumer);
        TopicPartition[] all = [.. new[] { work.Input, work.Output }.SelectMany(topic => Enumerable.Range(0, partitions).Select(partition => new TopicPartition(topic, partition)))];
        consumer.Assign(all.Select(partition => new TopicPartitionOffset(partition, _next.GetValueOrDefault(NameOf(partition)))));
        while (!isOver())
        {
            try
            {
                if (consumer.Consume(PollTimeout) is { } record)
                {
                    Note(record);
                }
            }
            catch (ConsumeException e) when (!e.Error.IsFatal)
            {
                clients.OnError("reader", e.Error);
            }
        }

        consumer.CloseInTime();
    }

    private static string NameOf(TopicPartition partition) => $"{partition.Topic}-{partition.Partition.Value}";

    private void Note(ConsumeResult<long, long> record)
    {
        string partition = NameOf(record.TopicPartition);
        _next[partition] = record.IsPartitionEOF ? record.Offset : record.Offset + 1;
        if (record.IsPartitionEOF)
        {
            return;
        }

        if (record.Topic == work.Input)
        {
            reader.Read(partition, record.Offset, record.Message.Value);
            if (!_early.Remove(record.Message.Value))
            {
                _missing.Add(record.Message.Value);
            }

            return;
        }

        long source = record.Message.Key;
        reader.Read(partition, record.Offset, record.Message.Value, source);
        if (!_missing.Remove(source))
        {
            _early.Add(source);
        }

        Interlocked.Increment(ref _results);
    }
}
