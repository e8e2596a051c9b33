using System.Net;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Platform.Processes;

namespace Compat.Testing.Cluster;

/// <summary>A simulated machine: the disk, ports and network link that a broker's successive processes share.</summary>
internal sealed class Machine(IStorage device) : IDisposable
{
    private readonly Dictionary<(IPAddress Address, int Index), PortReservation> _ports = [];

    /// <summary>The disk.</summary>
    public IStorage Device { get; set; } = device;

    /// <summary>The disk's simulated state.</summary>
    public DiskCondition Disk { get; } = new();

    /// <summary>Whether it is cut off from the other machines, in both directions.</summary>
    public bool IsIsolated { get; set; }

    /// <summary>Whether no client reaches it.</summary>
    public bool IsHidden { get; set; }

    /// <summary>The port for the n-th listener with port 0 on an address. A restart gets the same one.</summary>
    public int PortOf(IPAddress address, int index)
    {
        if (!_ports.TryGetValue((address, index), out PortReservation? port))
        {
            port = _ports[(address, index)] = PortReservation.Take(address, HostMachine.CreateRandom());
        }

        return port.Port;
    }

    public void Dispose()
    {
        foreach (PortReservation port in _ports.Values)
        {
            port.Dispose();
        }

        // Test frameworks keep disposed fixtures until the run ends.
        if (Device is MemoryStorage)
        {
            Device = new MemoryStorage(HostMachine.Time);
        }
    }
}
