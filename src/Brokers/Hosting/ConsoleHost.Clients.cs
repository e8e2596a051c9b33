using Compat.Brokers.Clients;

namespace Compat.Brokers.Hosting;

/// <summary>This part is the broker's clients.</summary>
public sealed partial class ConsoleHost
{
    /// <summary>The clients of this broker, with their waits and requests.</summary>
    public ConnectedClients Clients => _parts.Views.Clients;
}
