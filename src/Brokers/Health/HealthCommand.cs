using System.Net.Sockets;
using System.Text;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Listeners;

namespace Compat.Brokers.Health;

/// <summary>
/// <c>--health</c>: asks the broker of a configuration, in another process, whether it is ready. By its health page when it has one, else as
/// a client would.
/// </summary>
public static class HealthCommand
{
    private const string Page = "/health/ready";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    /// <summary>True when the broker is ready; what was found goes to <paramref name="output"/>.</summary>
    public static async Task<bool> RunAsync(BrokerConfig config, TextWriter output, TimeProvider time)
    {
        using CancellationTokenSource timeout = new(Limit, time);
        string? problem;
        try
        {
            problem = config.Metrics.Port is > 0 and { } port
                ? await AskPageAsync(KafkaProbe.HostToDial(config.Metrics.Host), port, timeout.Token)
                : await AskListenersAsync(config, timeout.Token);
        }
        catch (OperationCanceledException)
        {
            problem = $"no answer within {Limit.TotalSeconds:0} s";
        }

        await output.WriteLineAsync(problem ?? "ready");
        return problem is null;
    }

    /// <summary>Asks a broker where its clients connect. A controller listener says nothing about the broker role, and does not serve its requests.</summary>
    private static async Task<string?> AskListenersAsync(BrokerConfig config, CancellationToken cancellation)
    {
        IReadOnlyList<ListenerEndpoint> listeners = config.Node.IsBroker ? config.Listeners.Listeners : config.Listeners.ControllerListeners;
        ListenerEndpoint[] known = [.. listeners.Where(listener => listener.Port != 0)];
        return known.Length == 0
            ? $"{listeners[0]} takes any free port; without metrics.port there is no telling which"
            : await new ListenersCheck(() => known, config.Node.IsBroker).CheckAsync(cancellation);
    }

    private static async Task<string?> AskPageAsync(string host, int port, CancellationToken cancellation)
    {
        try
        {
            using TcpClient client = new();
            await client.ConnectAsync(host, port, cancellation);
            NetworkStream stream = client.GetStream();
            await stream.WriteAsync(Encoding.ASCII.GetBytes($"GET {Page} HTTP/1.1\r\nHost: {host}:{port}\r\nConnection: close\r\n\r\n"), cancellation);
            using StreamReader reader = new(stream, Encoding.UTF8);
            string answer = await reader.ReadToEndAsync(cancellation);
            return answer.StartsWith("HTTP/1.1 200 ", StringComparison.Ordinal) ? null : answer[(answer.IndexOf("\r\n\r\n", StringComparison.Ordinal) + 1)..].Trim();
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            return $"{host}:{port}{Page} cannot be read: {e.Message}";
        }
    }
}
