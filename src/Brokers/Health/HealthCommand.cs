using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Listeners;
using Compat.Platform.Network;

namespace Compat.Brokers.Health;

/// <summary><c>--health</c>: asks a broker in another process whether it is ready. It uses the health page if there is one, and otherwise the Kafka protocol.</summary>
public static class HealthCommand
{
    private const string Ready = "ready";
    private const string ReadyPage = "/health/ready";
    private const string ClusterPage = "/health/cluster";
    private const int MaxPageBytes = 64 * 1024;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    /// <summary>Returns whether the broker is ready, and writes the result to <paramref name="output"/>.</summary>
    public static Task<bool> RunAsync(BrokerConfig config, TextWriter output, TimeProvider time)
    {
        if (config.Metrics.Port is not (> 0 and { } port))
        {
            IReadOnlyList<ListenerEndpoint> listeners = config.Node.IsBroker ? config.Listeners.Listeners : [];
            return RunAsync(cancellation => AskListenersAsync(config, cancellation), cancellation => AskClusterAsync(listeners, cancellation), output, time);
        }

        string host = KafkaProbe.HostToDial(config.Metrics.Host);
        return RunAsync(
            cancellation => AskPageAsync(host, port, ReadyPage, cancellation), cancellation => AskPageAsync(host, port, ClusterPage, cancellation), output, time);
    }

    /// <summary>Returns whether the brokers at all these listeners are ready, and writes the result to <paramref name="output"/>.</summary>
    public static Task<bool> RunAsync(IReadOnlyList<ListenerEndpoint> listeners, TextWriter output, TimeProvider time) =>
        RunAsync(cancellation => AskAsync(listeners, isBroker: true, cancellation), cancellation => AskClusterAsync(listeners, cancellation), output, time);

    private static async Task<bool> RunAsync(
        Func<CancellationToken, ValueTask<string?>> askNode, Func<CancellationToken, ValueTask<string?>> askCluster, TextWriter output, TimeProvider time)
    {
        if (await HealthReport.RunAsync(new HealthCheck(Ready, askNode), Limit, time, CancellationToken.None) is { } problem)
        {
            await output.WriteLineAsync(problem);
            return false;
        }

        // The broker counts as ready, because a restart or its removal from a load balancer would only take its other partitions too.
        string? trouble = await HealthReport.RunAsync(new HealthCheck("cluster", askCluster), Limit, time, CancellationToken.None);
        await output.WriteLineAsync(trouble is null ? Ready : $"{Ready}, but {trouble}; compat cluster health has the remedy");
        return true;
    }

    private static async ValueTask<string?> AskClusterAsync(IReadOnlyList<ListenerEndpoint> listeners, CancellationToken cancellation) =>
        listeners.FirstOrDefault(listener => listener is { Protocol: SecurityProtocol.Plaintext, Port: not 0 }) is { } open
            ? await KafkaProbe.FindClusterProblemAsync(open, cancellation)
            : null;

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

    private static async ValueTask<string?> AskPageAsync(string host, int port, string page, CancellationToken cancellation)
    {
        // A container's HTTP_PROXY is meant for other hosts.
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false }) { MaxResponseContentBufferSize = MaxPageBytes };
        try
        {
            using HttpResponseMessage response = await client.GetAsync(new UriBuilder("http", host, port, page).Uri, cancellation);
            return response.StatusCode == System.Net.HttpStatusCode.OK ? null : (await response.Content.ReadAsStringAsync(cancellation)).Trim();
        }
        catch (Exception e) when (e is HttpRequestException or UriFormatException)
        {
            return $"{host}:{port}{page} cannot be read: {e.GetBaseException().Message}";
        }
    }
}
