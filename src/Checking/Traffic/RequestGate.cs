using System.Collections.Concurrent;

namespace Compat.Checking.Traffic;

/// <summary>Passes the application's Kafka and HTTP requests on, unless a fault holds or refuses them. It is thread-safe.</summary>
internal sealed class RequestGate
{
    private readonly ConcurrentDictionary<Output, bool> _written = new();
    private Trap? _trap;

    /// <summary>The place whose outputs are all refused at present.</summary>
    public string? RefusedPlace { get; set; }

    /// <summary>Holds the next request that matches, and returns it; null after <see cref="Disarm"/>.</summary>
    public Task<HeldRequest?> Arm(Func<HeldRequest, bool> matches)
    {
        var trap = new Trap(matches, new(TaskCreationOptions.RunContinuationsAsynchronously));
        Volatile.Write(ref _trap, trap);
        return trap.Caught.Task;
    }

    public void Disarm() => Interlocked.Exchange(ref _trap, null)?.Caught.TrySetResult(null);

    /// <summary>Whether a request with such an output has arrived. That is known sooner than the output can be read.</summary>
    public bool HasSeen(int input, string place) => _written.ContainsKey(new Output(input, place));

    public Task RouteAsync(HeldRequest request)
    {
        foreach (Output output in request.Writes.SelectMany(write => write.Inputs, (write, input) => new Output(input, write.Place)))
        {
            _written[output] = true;
        }

        if (Volatile.Read(ref _trap) is { } trap && trap.Matches(request) && trap.Caught.TrySetResult(request))
        {
            return Task.CompletedTask;
        }

        return RefusedPlace is { } place && request.Writes.Any(write => write.Place == place)
            ? request.RefuseAsync(place, Refusal.Final)
            : request.PassAsync();
    }

    private sealed record Output(int Input, string Place);

    private sealed record Trap(Func<HeldRequest, bool> Matches, TaskCompletionSource<HeldRequest?> Caught);
}
