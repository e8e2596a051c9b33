using System.Collections.Concurrent;
using System.Globalization;
using Compat.Brokers.Metrics;
using Compat.Wire;
using Prometheus;

namespace Compat.Server.Startup;

/// <summary>
/// Counts requests and their durations by API and version, under the names that Strimzi's rules give Kafka's RequestMetrics. It
/// also exports prometheus-net's process metrics. The labelled series are cached, so a request costs only two updates.
/// </summary>
internal sealed class PrometheusMeter : IRequestMeter
{
    // In milliseconds, from well below a local broker's latency up to the longest wait of a fetch or a join.
    private static readonly double[] BucketsMs =
        [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10000, 30000];

    private readonly CollectorRegistry _registry = Prometheus.Metrics.NewCustomRegistry();
    private readonly Counter _requests;
    private readonly Histogram _totalTimeMs;
    private readonly ConcurrentDictionary<(ApiKey Api, short Version), Places> _places = new();

    public PrometheusMeter()
    {
        DotNetStats.Register(_registry);
        MetricFactory factory = Prometheus.Metrics.WithCustomRegistry(_registry);
        _requests = factory.CreateCounter(
            "kafka_network_requestmetrics_requests_total", "Requests that were answered, by API and version.", "request", "version");
        _totalTimeMs = factory.CreateHistogram(
            "kafka_network_requestmetrics_totaltimems",
            "Milliseconds from a request's arrival to its answer, waits included, by API.",
            ["request"],
            new HistogramConfiguration { Buckets = BucketsMs });
    }

    /// <inheritdoc/>
    public void Count(ApiKey api, short version, double totalTimeMs)
    {
        Places places = _places.GetOrAdd((api, version), static (id, meter) => meter.PlacesOf(id.Api, id.Version), this);
        places.Requests.Inc();
        places.TotalTimeMs.Observe(totalTimeMs);
    }

    /// <inheritdoc/>
    public Task WriteAsync(Stream output, CancellationToken cancellation) =>
        _registry.CollectAndExportAsTextAsync(output, ExpositionFormat.PrometheusText, cancellation);

    private Places PlacesOf(ApiKey api, short version)
    {
        string request = api.ToString();
        return new Places(_requests.WithLabels(request, version.ToString(CultureInfo.InvariantCulture)), _totalTimeMs.WithLabels(request));
    }

    private sealed record Places(Counter.Child Requests, Histogram.Child TotalTimeMs);
}
