using System.Net;

namespace Compat.Platform.Network;

/// <summary>
/// Resolves host names. The system's resolver blocks and cannot be cancelled, so each lookup has a background thread that a cancelled
/// caller leaves behind. Callers share the running lookup of a name.
/// </summary>
/// <param name="resolve">The blocking resolver.</param>
internal sealed class HostLookups(Func<string, IPAddress[]> resolve)
{
    /// <summary>The most names that are looked up at a time.</summary>
    internal const int MaxRunning = 1024;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Task<IPAddress[]>> _running = [];

    /// <summary>The addresses of a name or an address literal, in the system's order of preference.</summary>
    public Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellation)
    {
        // The resolver would return this machine's addresses.
        ArgumentException.ThrowIfNullOrEmpty(host);
        if (IPAddress.TryParse(host, out IPAddress? address))
        {
            return Task.FromResult<IPAddress[]>([address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address]);
        }

        return StartOrJoin(host).WaitAsync(cancellation);
    }

    private Task<IPAddress[]> StartOrJoin(string host)
    {
        lock (_gate)
        {
            if (_running.TryGetValue(host, out Task<IPAddress[]>? lookup))
            {
                return lookup;
            }

            if (_running.Count >= MaxRunning)
            {
                throw new IOException($"the name server has not answered {MaxRunning} earlier lookups");
            }

            lookup = BlockingCall.Start(() => Resolve(host));
            _running.Add(host, lookup);
            return lookup;
        }
    }

    private IPAddress[] Resolve(string host)
    {
        try
        {
            return resolve(host);
        }
        finally
        {
            lock (_gate)
            {
                _running.Remove(host);
            }
        }
    }
}
