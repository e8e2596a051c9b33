namespace Compat.Client.Tests;

/// <summary>A loopback port that refuses connections.</summary>
internal sealed class ClosedPort : IDisposable
{
    private readonly HeldPorts _ports = new(1);

    public string Address => $"127.0.0.1:{_ports[0]}";

    public void Dispose() => _ports.Dispose();
}
