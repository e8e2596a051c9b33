using Compat.Brokers.Clients;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Wire;
using static Compat.Wire.Messages.DescribeTransactionsResponse;

namespace Compat.Web.Console.Transactions;

/// <summary>A partition of an open transaction.</summary>
internal sealed class HeldPartition(TopicPartition partition)
{
    public TopicPartition Partition => partition;

    public string Name => $"{partition.Topic} {partition.Partition}";

    /// <summary>The transaction's first offset; -1 if it has written nothing there, or if that is not known.</summary>
    public long FirstOffset { get; set; } = -1;

    /// <summary>The offsets from the first one to the partition's end, which committed readers cannot reach; -1 if that is not known.</summary>
    public long Hidden { get; set; } = -1;

    /// <summary>The groups that read the topic and are not known to read uncommitted records.</summary>
    public List<string> Groups { get; set; } = [];
}

/// <summary>A transaction that is open, or decided but not yet ended in all its partitions.</summary>
internal sealed class OpenTransaction
{
    public const string Ongoing = "Ongoing";

    /// <summary>The most partitions that a transaction lists.</summary>
    private const int MaxPartitions = 100;

    private readonly TransactionStateData _state;

    public OpenTransaction(TransactionStateData state, long nowMs)
    {
        _state = state;
        AgeMs = Math.Max(0, nowMs - state.TransactionStartTimeMs);
        foreach (TopicData topic in state.Topics.OrderBy(topic => topic.Topic, StringComparer.Ordinal))
        {
            if (topic.Topic == TopicName.ConsumerOffsets)
            {
                CommitsOffsets = true;
                continue;
            }

            PartitionCount += topic.Partitions.Count;
            foreach (int index in topic.Partitions.Order())
            {
                if (Partitions.Count < MaxPartitions)
                {
                    Partitions.Add(new HeldPartition(new TopicPartition(topic.Topic, index)));
                }
            }
        }
    }

    public string Id => _state.TransactionalId;

    public long ProducerId => _state.ProducerId;

    public int ProducerEpoch => _state.ProducerEpoch;

    public string State => _state.TransactionState;

    public long StartedMs => _state.TransactionStartTimeMs;

    public int TimeoutMs => _state.TransactionTimeoutMs;

    public bool IsOngoing => _state.TransactionState == Ongoing;

    public long AgeMs { get; }

    public long LeftMs => Math.Max(0, TimeoutMs - AgeMs);

    /// <summary>Whether it also holds a group's offsets.</summary>
    public bool CommitsOffsets { get; }

    public int PartitionCount { get; }

    public List<HeldPartition> Partitions { get; } = [];

    /// <summary>The producer's client; null if it is not known, or if the caller may not see it.</summary>
    public ClientIdentity? Client { get; set; }

    /// <summary>What it hides from whom, such as "hides 5 records of orders 0 from billing".</summary>
    public string Effect
    {
        get
        {
            List<HeldPartition> held = Partitions.FindAll(partition => partition.Hidden > 0);
            if (held.Count == 0)
            {
                return PartitionCount > 0 ? $"holds {Wording.Count(PartitionCount, "partition")}" : CommitsOffsets ? "holds a group's offsets" : "holds no partition that you may see";
            }

            long hidden = 0;
            List<string> groups = [];
            foreach (HeldPartition partition in held)
            {
                hidden += partition.Hidden;
                groups.AddRange(partition.Groups);
            }

            return $"hides {(PartitionCount > MaxPartitions ? "at least " : "")}{Wording.Count(hidden, "record")} of {Words.List(held.ConvertAll(each => each.Name))} "
                + $"from {(groups.Count == 0 ? "committed readers" : Words.List([.. groups.Distinct().Select(Words.Clip)]))}";
        }
    }
}
