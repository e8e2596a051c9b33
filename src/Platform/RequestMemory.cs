namespace Compat.Platform;

/// <summary>
/// The memory that large requests of all connections take together, from the first piece received until they release their frame (queued.max.request.bytes).
/// A request takes all of its size at once or waits with next to nothing, so requests that have arrived in part never wait for
/// each other. As in Kafka the last one to be let in may exceed the limit.
/// </summary>
public sealed class RequestMemory
{
    /// <summary>
    /// How long a request may take to arrive while others wait for the memory that it holds. Clients wait for an answer for 30 s by default,
    /// so those who wait still get theirs in time.
    /// </summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly Queue<Wait> _waiting = new();
    private readonly long _limit;
    private readonly TimeProvider _time;
    private long _taken;

    /// <summary>Makes a limit for the requests of a broker.</summary>
    public RequestMemory(long limit, TimeProvider time)
        : this(limit, time, new RequestMemory(Math.Max(limit / 2, 1), time, withoutRecords: null))
    {
    }

    private RequestMemory(long limit, TimeProvider time, RequestMemory? withoutRecords)
    {
        _limit = limit;
        _time = time;
        WithoutRecords = withoutRecords ?? this;
    }

    /// <summary>
    /// What requests without records have for themselves when there is nothing left here. Transactional records are held until followers have asked
    /// for their coordinator's log, so those who ask may not wait for the same memory.
    /// </summary>
    public RequestMemory WithoutRecords { get; }

    /// <summary>The present, for those who note when they took memory.</summary>
    public long Timestamp => _time.GetTimestamp();

    /// <summary>Whether any request waits.</summary>
    public bool IsShort
    {
        get
        {
            lock (_lock)
            {
                return _waiting.Count > 0 || (WithoutRecords != this && WithoutRecords.IsShort);
            }
        }
    }

    /// <summary>Takes memory for a request of so many bytes if there is some and nobody waits for it.</summary>
    public bool TryTake(int bytes)
    {
        lock (_lock)
        {
            if (_taken >= _limit || _waiting.Count > 0)
            {
                return false;
            }

            _taken += bytes;
            return true;
        }
    }

    /// <summary>Takes memory as soon as there is some, in the order of the calls.</summary>
    internal Wait Take(int bytes)
    {
        var wait = new Wait(bytes);
        lock (_lock)
        {
            _waiting.Enqueue(wait);
            LetIn();
        }

        return wait;
    }

    /// <summary>Gives back what a request took.</summary>
    public void Return(int bytes)
    {
        lock (_lock)
        {
            _taken -= bytes;
            LetIn();
        }
    }

    private void LetIn()
    {
        while (_taken < _limit && _waiting.TryDequeue(out Wait? next))
        {
            if (next.TrySetResult(true))
            {
                _taken += next.Bytes;
            }
        }
    }

    /// <summary>A request that waits: true once it has its memory, false if it was given up before.</summary>
    internal sealed class Wait(int bytes) : TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public int Bytes => bytes;
    }
}
