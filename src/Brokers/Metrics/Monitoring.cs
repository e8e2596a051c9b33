using System.Net;
using System.Net.Sockets;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Health;
using Compat.Brokers.Http;
using Compat.Brokers.Requests;
using Compat.Brokers.Views;
using Compat.Platform;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Metrics;

/// <summary>
/// What a broker shows of itself over HTTP: /metrics, /health/live and /health/ready. It listens from the first moment of the start, so
/// that a broker that recovers for long is known to live; what it shows comes with <see cref="Serve"/>.
/// </summary>
internal sealed class Monitoring : IAsyncDisposable
{
    private static readonly TimeSpan CheckLimit = TimeSpan.FromSeconds(5);

    private readonly IRequestMeter? _meter;
    private readonly TimeProvider _time;
    private volatile MetricsPage _metrics;
    private volatile IReadOnlyList<IHealthCheck> _checks;
    private volatile Func<string>? _promise;
    private HttpEndpoint? _endpoint;

    private Monitoring(IRequestMeter? meter, Func<CancellationToken, ValueTask<string>> describeStart, TimeProvider time)
    {
        _checks = [new StartingCheck(describeStart)];
        _meter = meter;
        _metrics = new MetricsPage(meter, view: null, sources: []);
        Requests = meter is null ? null : new RequestMetrics(meter, time);
        _time = time;
    }

    /// <summary>Where requests are counted; null if nothing does.</summary>
    public IRequestObserver? Requests { get; }

    /// <summary>The port it listens on.</summary>
    public int Port => _endpoint!.Port;

    /// <summary>Listens where the configuration says; null when it says nothing.</summary>
    /// <param name="config">Where to listen.</param>
    /// <param name="meter">What counts requests; null for nothing.</param>
    /// <param name="describeStart">Says why the broker is not ready before <see cref="Serve"/>.</param>
    /// <param name="time">The clock.</param>
    /// <param name="loggers">Where failures are said.</param>
    /// <param name="resource">What can be changed there; null for nothing.</param>
    /// <exception cref="SocketException">The address or the port cannot be had.</exception>
    public static Monitoring? Start(
        MetricsConfig config,
        IRequestMeter? meter,
        Func<CancellationToken, ValueTask<string>> describeStart,
        TimeProvider time,
        ILoggerFactory loggers,
        IHttpResource? resource)
    {
        if (config.Port is not { } port)
        {
            return null;
        }

        Monitoring monitoring = new(meter, describeStart, time);
        monitoring._endpoint = HttpEndpoint.Start(AddressesOf(config.Host), port, monitoring.Pages(), time, loggers.CreateLogger<HttpEndpoint>(), resource);
        return monitoring;
    }

    /// <summary>Shows a broker that serves.</summary>
    /// <param name="view">What it knows of its cluster.</param>
    /// <param name="sources">What it measures.</param>
    /// <param name="checks">What has to be right for it to be ready.</param>
    /// <param name="promise">What an acknowledgement promises now.</param>
    public void Serve(BrokerView view, IReadOnlyList<IMetricSource> sources, IEnumerable<IHealthCheck> checks, Func<string> promise)
    {
        _promise = promise;
        _metrics = new MetricsPage(_meter, view, sources);
        _checks = [.. checks];
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _endpoint?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static IReadOnlyList<IPAddress> AddressesOf(string? host)
    {
        ListenerEndpoint endpoint = new("METRICS", SecurityProtocol.Plaintext, host, 0);
        return endpoint.BindAddresses ?? Dns.GetHostAddresses(endpoint.Host!);
    }

    private Dictionary<string, Func<CancellationToken, Task<HttpPage>>> Pages() => new(StringComparer.Ordinal)
    {
        ["/metrics"] = _ => Task.FromResult(new HttpPage("200 OK", MetricsPage.ContentType, _metrics.WriteAsync)),
        ["/health/live"] = _ => Task.FromResult(HttpPage.Text("200 OK", "alive\n")),
        ["/health/ready"] = ReadyAsync,
    };

    private async Task<HttpPage> ReadyAsync(CancellationToken cancellation)
    {
        HealthReport report = await HealthReport.MakeAsync(_checks, CheckLimit, _time, cancellation);
        string promise = _promise is { } describe ? $"{describe()}\n" : "";
        return HttpPage.Text(report.IsHealthy ? "200 OK" : "503 Service Unavailable", report + promise);
    }
}
