namespace Compat.Sequences.Tests;

/// <summary>One epoch of a producer, with its next sequence numbers.</summary>
internal sealed class ProducerSession(string? transactionalId, long id, short epoch)
{
    private readonly Dictionary<TopicPartition, int> _sequences = [];

    public string? TransactionalId => transactionalId;

    public long Id => id;

    public short Epoch => epoch;

    public bool IsInTransaction { get; set; }

    public int this[string topic, int partition]
    {
        get => _sequences.GetValueOrDefault(new(topic, partition));
        set => _sequences[new(topic, partition)] = value;
    }

    public void Forget(string topic)
    {
        foreach (TopicPartition partition in _sequences.Keys.Where(each => each.Topic == topic).ToList())
        {
            _sequences.Remove(partition);
        }
    }

    public EndTxnRequest End(bool commit) => new() { TransactionalId = transactionalId!, ProducerId = id, ProducerEpoch = epoch, Committed = commit };
}
