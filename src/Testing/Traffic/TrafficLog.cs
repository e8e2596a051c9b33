namespace Compat.Testing.Traffic;

/// <summary>The most recent client requests of a cluster, up to <see cref="Limit"/>.</summary>
internal sealed class TrafficLog
{
    /// <summary>The maximum number of stored requests.</summary>
    public const int Limit = 10_000;

    private readonly Lock _lock = new();
    private readonly Queue<KafkaRequest> _requests = new();

    /// <summary>The requests in the order in which they were answered.</summary>
    public IReadOnlyList<KafkaRequest> All
    {
        get
        {
            lock (_lock)
            {
                return [.. _requests];
            }
        }
    }

    public void Clear()
    {
        lock (_lock)
        {
            _requests.Clear();
        }
    }

    public void Add(KafkaRequest request)
    {
        lock (_lock)
        {
            if (_requests.Count == Limit)
            {
                _requests.Dequeue();
            }

            _requests.Enqueue(request);
        }
    }
}
