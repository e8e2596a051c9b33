using Compat.Wire;

namespace Compat.Brokers.Faults;

/// <summary>
/// An injected failure for testing clients: which requests it hits, how often, and with what effect. It never affects requests
/// from other brokers. It is thread-safe.
/// </summary>
public sealed class Fault
{
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource _nextHit = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Random _random = new(0);
    private double _probability = 1;
    private int _after;
    private int? _times;
    private int _matches;
    private int _hits;

    /// <summary>Its number in its list, starting at 1; 0 until it is added.</summary>
    public int Id { get; internal set; }

    /// <summary>The API of the requests it hits; null for any.</summary>
    public ApiKey? Api { get; init; }

    /// <summary>Whether it hits requests to the schema registry instead of Kafka's requests.</summary>
    public bool IsForRegistry { get; init; }

    /// <summary>A subject that the registry requests name; null for any, and for requests that name none.</summary>
    public string? Subject { get; init; }

    /// <summary>The HTTP status of <see cref="FaultEffect.Answer"/> in the schema registry.</summary>
    public int Status { get; init; }

    /// <summary>A topic that the requests name; null for any, and for requests that name none.</summary>
    public string? Topic { get; init; }

    /// <summary>The <c>client.id</c> of the requests; null for any.</summary>
    public string? ClientId { get; init; }

    /// <summary>The id of the receiving broker; null for any broker that shares the list.</summary>
    public int? Broker { get; init; }

    /// <summary>The effect on the requests.</summary>
    public required FaultEffect Effect { get; init; }

    /// <summary>The error of <see cref="FaultEffect.Answer"/>.</summary>
    public ErrorCode Error { get; init; }

    /// <summary>The partitions that <see cref="FaultEffect.Answer"/> fails, while the others are processed; null for the whole request.</summary>
    public IReadOnlyList<int>? Partitions { get; init; }

    /// <summary>The delay of <see cref="FaultEffect.Delay"/>.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>The number of response bytes that <see cref="FaultEffect.CutAnswer"/> sends.</summary>
    public int AnswerBytes { get; init; }

    /// <summary>The number of matching requests that pass before the first hit.</summary>
    public int After
    {
        get => _after;
        set
        {
            ArgumentOutOfRangeException.ThrowIfNegative(value);
            _after = value;
        }
    }

    /// <summary>The maximum number of hits; null for no limit.</summary>
    public int? Times
    {
        get => _times;
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value ?? 1, 1, nameof(value));
            _times = value;
        }
    }

    /// <summary>The fraction of matching requests that it hits, above 0 and at most 1.</summary>
    public double Probability => _probability;

    /// <summary>Whether a test accepts that it never hits.</summary>
    public bool IsOptional { get; set; }

    /// <summary>How many requests have matched it, with or without a hit.</summary>
    internal int Matches => Volatile.Read(ref _matches);

    /// <summary>How many requests it has hit.</summary>
    public int Hits => Volatile.Read(ref _hits);

    /// <summary>Whether it has reached its limit of hits and holds no request.</summary>
    public bool IsOver => Hits >= Times && (Effect != FaultEffect.Hold || _released.Task.IsCompleted);

    /// <summary>Completes when the fault is released, so that held and later requests proceed.</summary>
    public Task Released => _released.Task;

    /// <summary>Whether it hits only requests that read records.</summary>
    internal bool IsForFetches => Api is ApiKey.Fetch or ApiKey.ShareFetch;

    /// <summary>Cancelled when the requests that it has delayed or dropped must end. They outlast its removal.</summary>
    internal CancellationToken Aborted { get; set; }

    /// <summary>Hits only a fraction of the requests. The same seed and requests give the same hits.</summary>
    public void HitByChance(double probability, int seed)
    {
        if (probability is not (> 0 and <= 1))
        {
            throw new ArgumentOutOfRangeException(nameof(probability), probability, "The probability must be above 0 and at most 1.");
        }

        lock (_lock)
        {
            _probability = probability;
            _random = new Random(seed);
        }
    }

    /// <summary>Waits until it has hit the given number of requests.</summary>
    public async Task WaitForHitsAsync(int hits, CancellationToken cancellation = default)
    {
        while (true)
        {
            Task next;
            lock (_lock)
            {
                if (_hits >= hits)
                {
                    return;
                }

                next = _nextHit.Task;
            }

            await next.WaitAsync(cancellation);
        }
    }

    /// <summary>Releases the held requests, and stops holding new ones.</summary>
    public void Release() => _released.TrySetResult();

    /// <summary>Counts a matching request, and returns whether the fault hits it.</summary>
    public bool TryHit()
    {
        TaskCompletionSource hit;
        lock (_lock)
        {
            if (++_matches <= After || _hits >= Times || (_probability < 1 && _random.NextDouble() >= _probability) || _released.Task.IsCompleted)
            {
                return false;
            }

            _hits++;
            (hit, _nextHit) = (_nextHit, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        hit.SetResult();
        return true;
    }
}
