using Compat.Brokers.Faults;
using Compat.Brokers.Platform;
using Compat.Testing.Cluster;

namespace Compat.Testing;

/// <summary>
/// A fault that is in force, for every request that it is about unless it is told otherwise. Disposing it ends it. <see cref="Nth"/> and the other conditions
/// hold here from the moment on at which they are said; said before what happens, as in <c>On(Api.Produce).Nth(3).Close()</c>, they hold from the beginning.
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

    /// <summary>Hits so many requests and then no more.</summary>
    public KafkaFault Times(int times)
    {
        _fault.Times = times;
        return this;
    }

    /// <summary>Hits one request.</summary>
    public KafkaFault Once() => Times(1);

    /// <summary>Spares so many requests first.</summary>
    public KafkaFault After(int requests)
    {
        _fault.After = requests;
        return this;
    }

    /// <summary>Hits the n-th request alone; the first is 1.</summary>
    public KafkaFault Nth(int n)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(n, 1);
        return After(n - 1).Once();
    }

    /// <summary>Hits a share of the requests. The same seed hits the same ones.</summary>
    /// <param name="probability">Above 0 and up to 1.</param>
    /// <param name="seed">A number of the test's choice.</param>
    public KafkaFault WithProbability(double probability, int seed)
    {
        _fault.HitByChance(probability, seed);
        return this;
    }

    /// <summary>Waits until it has hit a request, or so many.</summary>
    /// <param name="times">How many.</param>
    /// <param name="within">How long to wait; 30 seconds unless it is said.</param>
    /// <exception cref="TimeoutException">It has not.</exception>
    public async Task HitAsync(int times = 1, TimeSpan? within = null)
    {
        TimeSpan patience = within ?? Patience.Default;
        try
        {
            await _fault.WaitForHitsAsync(times).WaitAsync(patience, HostMachine.Time);
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException($"{Describe()} has hit {Hits} and not {times} requests within {patience.TotalSeconds:0.###} s.", e);
        }
    }

    /// <summary>Lets the requests go on that it holds, and holds no more.</summary>
    public void Release() => Dispose();

    /// <summary>Ends it. Requests that it holds go on.</summary>
    public void Dispose() => _faults.Remove(_fault);

    private string Describe() => $"{_fault.Effect} of {_fault.Api?.ToString() ?? (_fault.IsForRegistry ? "a schema registry request" : "any request")}"
        + ((_fault.Topic ?? _fault.Subject) is { } topic ? $" for {topic}" : "") + (_fault.Partitions is { } partitions ? $" in partition {string.Join(", ", partitions)}" : "")
        + (_fault.ClientId is { } client ? $" of {client}" : "");
}
