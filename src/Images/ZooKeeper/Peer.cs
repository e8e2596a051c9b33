using System.Text.Json;
using Compat.Brokers.Configuration;
using Compat.Platform.Network;

namespace Compat.Images.ZooKeeper;

/// <summary>A host and a port.</summary>
internal sealed record Address(string Host, int Port)
{
    /// <exception cref="FormatException">The text is not host:port.</exception>
    public static Address Parse(string text) => HostAndPort.Parse(text) is { Host.Length: < 255 } address ? new Address(address.Host, address.Port) : throw new FormatException();

    /// <summary>Connects and disconnects. Returns why that failed; null if something listens.</summary>
    public async Task<string?> ProbeAsync(IChannelDialer dialer, TimeProvider time, CancellationToken cancellation)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(2), time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        DialResult dialled = await dialer.DialAsync(Host, Port, either.Token);
        dialled.Channel?.Dispose();
        return dialled.Channel is null ? dialled.Reason ?? "" : null;
    }

    public override string ToString() => $"{HostAndPort.WithBrackets(Host)}:{Port}";
}

/// <summary>The controller of a broker.</summary>
/// <param name="Id">The broker's id.</param>
/// <param name="Controller">The address in the metadata log. It does not change, and TLS verifies its host.</param>
/// <param name="Route">The address to dial. It differs if that host forwards only published ports, or if the broker has moved.</param>
internal sealed record Peer(int Id, Address Controller, Address Route)
{
    public static Peer Read(JsonElement json) => new(json.GetProperty("id").GetInt32(), Address.Parse(json.Text("controller")), Address.Parse(json.Text("route")));

    public void Write(Utf8JsonWriter json)
    {
        json.WriteNumber("id", Id);
        json.WriteString("controller", Controller.ToString());
        json.WriteString("route", Route.ToString());
    }
}
