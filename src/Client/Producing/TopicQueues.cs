using Compat.Client.Cluster;
using Compat.Wire;

namespace Compat.Client.Producing;

/// <summary>The queues of one topic, and the choice among them. The producer's lock guards it.</summary>
internal sealed class TopicQueues(int batchBytes)
{
    private readonly List<PartitionQueue> _queues = [];
    private TopicMetadata _topic = null!;
    private int _sticky;
    private long _stickyBytesLeft;

    public void Update(TopicMetadata topic)
    {
        _topic = topic;
        while (_queues.Count < topic.Partitions.Count)
        {
            _queues.Add(new PartitionQueue(new TopicPartition(topic.Name, _queues.Count), batchBytes));
        }
    }

    /// <summary>The queue for a record; null if it names a partition that is not known.</summary>
    public PartitionQueue? Choose(in ProducerRecord record, long size, Random random)
    {
        int partition = record.PartitionAmong(_topic.Partitions.Count) ?? Sticky(size, random);
        return _topic.Has(partition) ? _queues[partition] : null;
    }

    /// <summary>Stays with one partition for a batch's worth of records (KIP-794), and prefers partitions that have a leader.</summary>
    private int Sticky(long size, Random random)
    {
        if (_stickyBytesLeft < size || !_topic.Has(_sticky))
        {
            lock (random)
            {
                _sticky = random.Next(_topic.Partitions.Count);
            }

            for (int tried = 0; tried < _topic.Partitions.Count && _topic.LeaderOf(_sticky) is null; tried++)
            {
                _sticky = (_sticky + 1) % _topic.Partitions.Count;
            }

            _stickyBytesLeft = batchBytes;
        }

        _stickyBytesLeft -= size;
        return _sticky;
    }
}
