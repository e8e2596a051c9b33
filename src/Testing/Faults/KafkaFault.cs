using Compat.Brokers.Faults;
using Compat.Platform.Processes;
using Compat.Testing.Cluster;

namespace Compat.Testing;

/// <summary>
/// An active fault. It hits every matching request unless a condition limits it, and disposing it ends it. Conditions such as <see cref="Nth"/> that are set
/// here apply only from that call on. Set them before the action, as in <c>On(Api.Produce).Nth(3).Close()</c>, to apply them from the start.
/// </summary>
public sealed class KafkaFault : IDisposable
{
    private readonly FaultList _faults;
    private readonly Fault _fault;

    internal KafkaFault(FaultList faults, Fault fault)
    {
        _faults = faults;
        _fault = fault;
    }

    /// <summary>How many requests it has hit.</summary>
    public int Hits => _fault.Hits;

    /// <summary>Limits the number of hits.</summary>
    public KafkaFault Times(int times)
    {
        _fault.Times = times;
        return this;
    }

    /// <summary>Hits one request.</summary>
    public KafkaFault Once() => Times(1);

    /// <summary>Lets the given number of requests pass first.</summary>
    public KafkaFault After(int requests)
    {
        _fault.After = requests;
        return this;
    }

    /// <summary>Hits only the n-th request; the first is 1.</summary>
    public KafkaFault Nth(int n)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(n, 1);
        return After(n - 1).Once();
    }

    /// <summary>Hits a fraction of the requests. The same seed hits the same ones.</summary>
    /// <param name="probability">Above 0 and at most 1.</param>
    /// <param name="seed">The seed of the random choice.</param>
    public KafkaFault WithProbability(double probability, int seed)
    {
        _fault.HitByChance(probability, seed);
        return this;
    }

    /// <summary>Waits until the fault has hit the given number of requests.</summary>
    /// <param name="times">The number of hits.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <exception cref="TimeoutException">The fault had too few hits in that time.</exception>
    public Task HitAsync(int times = 1, TimeSpan? within = null) =>
        WaitForHitsAsync(times, within ?? Patience.Default, CancellationToken.None);

    internal async Task WaitForHitsAsync(int times, TimeSpan patience, CancellationToken cancellation)
    {
        try
        {
            await _fault.WaitForHitsAsync(times, cancellation).WaitAsync(patience, HostMachine.RunningTime, cancellation);
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException($"{Describe()} has hit {Hits} and not {times} requests within {patience.TotalSeconds:0.###} s.", e);
        }
    }

    /// <summary>Releases the held requests and ends the fault.</summary>
    public void Release() => Dispose();

    /// <summary>Ends the fault and releases the held requests.</summary>
    public void Dispose() => _faults.Remove(_fault);

    private string Describe() => $"{_fault.Effect} of {_fault.Api?.ToString() ?? (_fault.IsForRegistry ? "a schema registry request" : "any request")}"
        + ((_fault.Topic ?? _fault.Subject) is { } topic ? $" for {topic}" : "") + (_fault.Partitions is { } partitions ? $" in partition {string.Join(", ", partitions)}" : "")
        + (_fault.ClientId is { } client ? $" of {client}" : "");
}
