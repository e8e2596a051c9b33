using Compat.Brokers.Faults;

namespace Compat.Testing.Traffic;

/// <summary>
/// The last <see cref="FaultList.Limit"/> faults of the schema registry, including ended ones. Its requests are not recorded, so only
/// these show what has hit them.
/// </summary>
internal sealed class RegistryFaultLog
{
    private readonly Lock _lock = new();
    private readonly Queue<Fault> _faults = new();

    /// <summary>Those that have hit a request, the oldest first.</summary>
    public IReadOnlyList<Fault> WithHits
    {
        get
        {
            lock (_lock)
            {
                return [.. _faults.Where(fault => fault.Hits > 0)];
            }
        }
    }

    public void Add(Fault fault)
    {
        lock (_lock)
        {
            if (_faults.Count == FaultList.Limit)
            {
                _faults.Dequeue();
            }

            _faults.Enqueue(fault);
        }
    }

    public void Clear()
    {
        lock (_lock)
        {
            _faults.Clear();
        }
    }
}
