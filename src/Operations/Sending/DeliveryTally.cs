using Compat.Client.Cluster;
using Compat.Client.Producing;

namespace Compat.Operations.Sending;

/// <summary>What became of the records that were given to a producer.</summary>
public sealed class DeliveryTally
{
    private long _delivered;
    private long _inDoubt;
    private KafkaException? _error;

    /// <summary>The acknowledged records.</summary>
    public long Delivered => Interlocked.Read(ref _delivered);

    /// <summary>The records that have failed but may be stored.</summary>
    public long InDoubt => Interlocked.Read(ref _inDoubt);

    /// <summary>The first failure.</summary>
    public KafkaException? Error => Volatile.Read(ref _error);

    /// <summary>Counts a record. Several threads may call it.</summary>
    public void Add(Delivery delivery)
    {
        if (delivery.Error is not { } error)
        {
            Interlocked.Increment(ref _delivered);
            return;
        }

        if (delivery.IsInDoubt)
        {
            Interlocked.Increment(ref _inDoubt);
        }

        Fail(error);
    }

    internal void Fail(KafkaException error) => Interlocked.CompareExchange(ref _error, error, null);
}
