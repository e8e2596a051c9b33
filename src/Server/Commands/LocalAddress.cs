using System.Net;
using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Platform.Network;
using Compat.Platform.Processes;
using Compat.Tools.Framework;
using Compat.Wire.Messages;

namespace Compat.Server.Commands;

/// <summary>An address at which a command looks for a running broker.</summary>
internal sealed record LocalAddress(string Host, int Port)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>Reads <c>HOST:PORT</c> or a port. Of a list it takes the first, because all brokers are in one process.</summary>
    /// <exception cref="UsageException">The text is no address.</exception>
    public static LocalAddress Parse(string text)
    {
        string first = text.Split(',')[0].Split("://")[^1].Trim();
        if (HostAndPort.Parse(first.All(char.IsAsciiDigit) ? $"localhost:{first}" : first) is not (var host, > 0 and var port))
        {
            throw UsageException.BadValue("bootstrap-server", "HOST:PORT or PORT", text);
        }

        return new LocalAddress(host, port);
    }

    /// <summary>Whether the host is this machine. It sends nothing to the host.</summary>
    public bool IsOnThisMachine()
    {
        var names = new MachineHostNames();
        return IPAddress.TryParse(Host, out IPAddress? literal) ? names.IsLocal(literal) : names.Resolve(Host).Any(names.IsLocal);
    }

    /// <summary>The log directories that the listener reports: none if it needs TLS or a login, and null if nothing listens.</summary>
    public async Task<List<string>?> ReadLogDirectoriesAsync()
    {
        using var timeout = new CancellationTokenSource(Patience, HostMachine.Time);
        using var dialer = new SocketChannelDialer(new SocketOptions(-1, -1, 0));
        DialResult dialled = await dialer.DialAsync(Host, Port, timeout.Token);
        if (dialled.Channel is null)
        {
            // A listener whose backlog is full does not refuse.
            return timeout.IsCancellationRequested ? [] : null;
        }

        dialled.Channel.Dispose();
        var options = new PeerOptions { ClientId = "compat-state", Software = KafkaClient.SoftwareName, SoftwareVersion = Broker.Version };
        var peers = new PeerNetwork(dialer, options, HostMachine.Time);
        await using IPeerConnection connection = peers.Open(new BrokerEndpoint("", Host, Port, 0), observer: null);
        using PeerResult<DescribeLogDirsResponse> answer =
            await connection.SendAsync(PeerRequest.Of(new DescribeLogDirsRequest { Topics = [] }, Patience), CancellationToken.None);
        if (!answer.IsAnswered)
        {
            return [];
        }

        return [.. answer.Response.Results.Select(result => result.LogDir).Where(IsAbsolutePath)];
    }

    public override string ToString() => $"{HostAndPort.WithBrackets(Host)}:{Port}";

    private static bool IsAbsolutePath(string path) => Path.IsPathFullyQualified(path) && !path.Contains('\0', StringComparison.Ordinal);
}
