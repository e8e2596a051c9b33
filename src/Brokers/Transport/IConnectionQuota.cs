using System.Net;

namespace Compat.Brokers.Transport;

/// <summary>Limits the rate of new connections.</summary>
internal interface IConnectionQuota
{
    /// <summary>Counts a new connection, and returns how long its listener must pause.</summary>
    TimeSpan CountOfListener(string listenerName);

    /// <summary>Counts a new connection from an address. Returns the delay after which it is closed, or zero if it is allowed.</summary>
    TimeSpan CountOfAddress(string listenerName, IPAddress address);
}
