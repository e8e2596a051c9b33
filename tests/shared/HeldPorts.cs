using System.Net;
using Compat.Platform.Network;
using Compat.Platform.Processes;

namespace Compat.Tests;

/// <summary>Loopback ports that no other test gets while this test's brokers are down. Connections to them are refused.</summary>
internal sealed class HeldPorts(int count) : IDisposable
{
    private readonly PortReservation[] _reservations =
        [.. Enumerable.Range(0, count).Select(_ => PortReservation.Take(IPAddress.Loopback, HostMachine.CreateRandom()))];

    public int this[int index] => _reservations[index].Port;

    public void Dispose() => Array.ForEach(_reservations, reservation => reservation.Dispose());
}
