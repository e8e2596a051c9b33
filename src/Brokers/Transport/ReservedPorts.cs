using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Compat.Platform.Network;

namespace Compat.Brokers.Transport;

/// <summary>
/// Free ports that are selected before their broker exists. Their sockets stay bound until the broker takes them over, so no other
/// process can get a port in between.
/// </summary>
public sealed class ReservedPorts : IDisposable
{
    private readonly ConcurrentDictionary<IPEndPoint, Reservation> _reservations = new();

    /// <summary>Releases the ports that no broker has taken over.</summary>
    public void Dispose()
    {
        foreach (IPEndPoint endPoint in _reservations.Keys)
        {
            Take(endPoint)?.Dispose();
        }
    }

    /// <summary>Binds one free port on all addresses, and returns it.</summary>
    /// <exception cref="SocketException">No port is free, or the addresses are not this machine's.</exception>
    internal int Reserve(IReadOnlyList<IPAddress> addresses, Random random) => FreePorts.Find(random, port =>
    {
        foreach (Reservation reservation in SharedPort.Bind(addresses, port, endPoint => new Reservation(endPoint), _ => port))
        {
            _reservations[reservation.EndPoint] = reservation;
        }
    });

    /// <summary>Hands a bound socket over to the caller; null if the address is not reserved.</summary>
    internal Socket? Take(IPEndPoint endPoint) => _reservations.TryRemove(endPoint, out Reservation? found) ? found.Socket : null;

    /// <summary>A socket with the requested address. Without IPv6, the bound address differs from it.</summary>
    private sealed class Reservation(IPEndPoint endPoint) : IDisposable
    {
        public IPEndPoint EndPoint { get; } = endPoint;

        public Socket Socket { get; } = SocketChannelListener.BindExclusively(endPoint);

        public void Dispose() => Socket.Dispose();
    }
}
