using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Listeners;
using Compat.Platform.Network;

namespace Compat.Brokers.Health;

/// <summary><c>--health</c>: asks a broker in another process whether it is ready. It uses the health page if there is one, and otherwise the Kafka protocol.</summary>
public static class HealthCommand
{
    private const string Ready = "ready";
    private const string Page = "/health/ready";
    private const int MaxPageBytes = 64 * 1024;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    /// <summary>Returns whether the broker is ready, and writes the result to <paramref name="output"/>.</summary>
    public static Task<bool> RunAsync(BrokerConfig config, TextWriter output, TimeProvider time)
    {
        var check = new HealthCheck(Ready, cancellation => config.Metrics.Port is > 0 and { } port
            ? AskPageAsync(KafkaProbe.HostToDial(config.Metrics.Host), port, cancellation)
            : AskListenersAsync(config, cancellation));
        return RunAsync(check, config.Node.IsBroker ? config.Listeners.Listeners : [], output, time);
    }

    /// <summary>Returns whether the brokers at all these listeners are ready, and writes the result to <paramref name="output"/>.</summary>
    public static Task<bool> RunAsync(IReadOnlyList<ListenerEndpoint> listeners, TextWriter output, TimeProvider time) =>
        RunAsync(new HealthCheck(Ready, cancellation => AskAsync(listeners, isBroker: true, cancellation)), listeners, output, time);

    private static async Task<bool> RunAsync(HealthCheck check, IReadOnlyList<ListenerEndpoint> listeners, TextWriter output, TimeProvider time)
    {
        string? problem = await HealthReport.RunAsync(check, Limit, time, CancellationToken.None);
        await output.WriteLineAsync(problem ?? await DescribeReadyAsync(listeners, time));
        return problem is null;
    }

    // The broker counts as ready, because a restart or its removal from a load balancer would only take its other partitions too.
    private static async Task<string> DescribeReadyAsync(IReadOnlyList<ListenerEndpoint> listeners, TimeProvider time)
    {
        if (listeners.FirstOrDefault(listener => listener is { Protocol: SecurityProtocol.Plaintext, Port: not 0 }) is not { } open)
        {
            return Ready;
        }

        var leaders = new HealthCheck("leaders", async cancellation => await KafkaProbe.CountLeaderlessAsync(open, cancellation) switch
        {
            0 => null,
            1 => "1 partition has no leader; compat look says why",
            var count => $"{count} partitions have no leader; compat look says why",
        });
        return await HealthReport.RunAsync(leaders, Limit, time, CancellationToken.None) is { } problem ? $"{Ready}, but {problem}" : Ready;
    }

    /// <summary>Probes a broker's client listeners. A controller listener serves other APIs and does not show the state of the broker role.</summary>
    private static async ValueTask<string?> AskListenersAsync(BrokerConfig config, CancellationToken cancellation)
    {
        IReadOnlyList<ListenerEndpoint> listeners = config.Node.IsBroker ? config.Listeners.Listeners : config.Listeners.ControllerListeners;
        ListenerEndpoint[] known = [.. listeners.Where(listener => listener.Port != 0)];
        return known.Length == 0
            ? $"{listeners[0]} uses a random port; set metrics.port to check this broker"
            : await AskAsync(known, config.Node.IsBroker, cancellation);
    }

    /// <summary>Like the health page, it fails for the broker's own disks.</summary>
    private static async ValueTask<string?> AskAsync(IReadOnlyList<ListenerEndpoint> listeners, bool isBroker, CancellationToken cancellation)
    {
        string? problem = await ListenersCheck.RunAsync(listeners, isBroker, cancellation);
        foreach (ListenerEndpoint open in listeners.Where(listener => isBroker && listener.Protocol == SecurityProtocol.Plaintext))
        {
            problem ??= await KafkaProbe.FindOfflineDirectoryAsync(open, cancellation);
        }

        return problem;
    }

    private static async ValueTask<string?> AskPageAsync(string host, int port, CancellationToken cancellation)
    {
        // A container's HTTP_PROXY is meant for other hosts.
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false }) { MaxResponseContentBufferSize = MaxPageBytes };
        try
        {
            using HttpResponseMessage response = await client.GetAsync(new UriBuilder("http", host, port, Page).Uri, cancellation);
            return response.StatusCode == System.Net.HttpStatusCode.OK ? null : (await response.Content.ReadAsStringAsync(cancellation)).Trim();
        }
        catch (Exception e) when (e is HttpRequestException or UriFormatException)
        {
            return $"{host}:{port}{Page} cannot be read: {e.GetBaseException().Message}";
        }
    }
}
