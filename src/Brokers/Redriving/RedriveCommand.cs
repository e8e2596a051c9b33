using Compat.Client.Peers;
using Compat.Platform;

namespace Compat.Brokers.Redriving;

/// <summary><c>compat redrive</c>: sends the dead letters of share groups back to where they came from, as a client of any cluster.</summary>
public static class RedriveCommand
{
    private const string ClientId = "compat-redrive";

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    /// <summary>True if everything that was chosen was sent, or could be. What was found goes to <paramref name="output"/>.</summary>
    /// <exception cref="RedriveException">The cluster cannot be reached or refuses. What was sent until then stays, and another run goes on.</exception>
    public static async Task<bool> RunAsync(RedriveOptions options, string version, TextWriter output, TimeProvider time)
    {
        using var dialer = new SocketChannelDialer(new SocketOptions(-1, -1, 0));
        return await RunAsync(options, version, output, ClientSecurity.Secure(dialer, options.ClientSettings, ClientId, time), time);
    }

    internal static async Task<bool> RunAsync(RedriveOptions options, string version, TextWriter output, IChannelDialer dialer, TimeProvider time)
    {
        await FindAnyAsync(options, dialer, time);
        var peers = new PeerNetwork(dialer, new PeerOptions { ClientId = ClientId, SoftwareVersion = version }, time);
        await using var cluster = new ClusterClient(peers, options.BootstrapServers, options.Patience, time);
        return await new Redrive(cluster, options, output, time).RunAsync();
    }

    /// <summary>Has a wrong address or password told at once. What fails later is tried again.</summary>
    private static async Task FindAnyAsync(RedriveOptions options, IChannelDialer dialer, TimeProvider time)
    {
        string problem = "";
        foreach ((string host, int port) in options.BootstrapServers)
        {
            using var tooLate = new CancellationTokenSource(ConnectTimeout, time);
            DialResult dialled = await dialer.DialAsync(host, port, tooLate.Token);
            if (dialled.Channel is not null)
            {
                dialled.Channel.Dispose();
                return;
            }

            problem = $"{host}:{port}: {dialled.Reason}";
        }

        throw new RedriveException(problem);
    }
}
