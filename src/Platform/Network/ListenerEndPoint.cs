using System.Net;

namespace Compat.Platform.Network;

/// <summary>
/// The address to bind a listening socket to. macOS accepts an IPv6 connection that was already reset, and reports an empty peer address.
/// The runtime passes that address to the bound end point on a pool thread, where an exception ends the process (dotnet/runtime#121848).
/// </summary>
public sealed class ListenerEndPoint(IPEndPoint endPoint) : IPEndPoint(endPoint.Address, endPoint.Port)
{
    /// <inheritdoc/>
    public override EndPoint Create(SocketAddress socketAddress) =>
        socketAddress.Size == 0 ? new IPEndPoint(IPAddress.None, 0) : base.Create(socketAddress);
}
