using Compat.Wire;

namespace Compat.Brokers.Faults;

/// <summary>
/// Something that a broker does wrong because a test wants to see what its clients make of it: which requests it hits, how often, and what becomes of
/// them. It concerns clients only, never other brokers. Safe to use from any thread.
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

    /// <summary>Its number in its list, from 1 on; 0 until it is added.</summary>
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

    /// <summary>The <c>client.id</c> of those who send them; null for any.</summary>
    public string? ClientId { get; init; }

    /// <summary>The id of the broker that they are sent to; null for any of those that share the list.</summary>
    public int? Broker { get; init; }

    /// <summary>What becomes of the requests.</summary>
    public required FaultEffect Effect { get; init; }

    /// <summary>The error of <see cref="FaultEffect.Answer"/>.</summary>
    public ErrorCode Error { get; init; }

    /// <summary>
    /// The partitions that <see cref="FaultEffect.Answer"/> is about, while the others of the request are carried out; null for the whole request.
    /// </summary>
    public IReadOnlyList<int>? Partitions { get; init; }

    /// <summary>How much later a request is carried out with <see cref="FaultEffect.Delay"/>.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>How many bytes of the answer arrive with <see cref="FaultEffect.CutAnswer"/>.</summary>
    public int AnswerBytes { get; init; }

    /// <summary>How many matching requests it spares before the first that it hits.</summary>
    public int After
    {
        get => _after;
        set
        {
            ArgumentOutOfRangeException.ThrowIfNegative(value);
            _after = value;
        }
    }

    /// <summary>How many requests it hits at most; null for no limit.</summary>
    public int? Times
    {
        get => _times;
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value ?? 1, 1, nameof(value));
            _times = value;
        }
    }

    /// <summary>The share of the matching requests that it hits, above 0 and up to 1.</summary>
    public double Probability => _probability;

    /// <summary>How many requests it has hit.</summary>
    public int Hits => Volatile.Read(ref _hits);

    /// <summary>Whether it hits no request any more, and holds none.</summary>
    public bool IsOver => Hits >= Times && (Effect != FaultEffect.Hold || _released.Task.IsCompleted);

    /// <summary>Completes when requests that it holds, and all that come later, may go on.</summary>
    public Task Released => _released.Task;

    /// <summary>Hits only a share of the requests, and the same ones whenever the seed and the requests are the same.</summary>
    public void HitByChance(double probability, int seed)
    {
        if (probability is not (> 0 and <= 1))
        {
            throw new ArgumentOutOfRangeException(nameof(probability), probability, "A probability is above 0 and up to 1.");
        }

        lock (_lock)
        {
            _probability = probability;
            _random = new Random(seed);
        }
    }

    /// <summary>Waits until it has hit so many requests.</summary>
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

    /// <summary>Lets the requests go on that it holds. It holds no others from then on.</summary>
    public void Release() => _released.TrySetResult();

    /// <summary>Counts a request that it is about, and says whether it hits it.</summary>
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
