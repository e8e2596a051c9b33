using System.Net;

namespace Compat.Platform.Network;

/// <summary>The name service and the addresses of the machine.</summary>
public interface IHostNames
{
    /// <summary>The addresses of a host name; none if it cannot be resolved.</summary>
    IReadOnlyList<IPAddress> Resolve(string host);

    /// <summary>Whether an interface of this machine has the address.</summary>
    bool IsLocal(IPAddress address);
}
