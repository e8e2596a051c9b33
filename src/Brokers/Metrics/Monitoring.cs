using System.Buffers;
using Compat.Brokers.Health;
using Compat.Brokers.Requests;
using Compat.Brokers.Views;
using Compat.Client.Admin;

namespace Compat.Brokers.Metrics;

/// <summary>
/// Writes whole metric families; no other source writes one of the same name. A source reads the broker's state during a scrape, so nothing is stored twice
/// or counted on the path of a record.
/// </summary>
internal delegate void MetricSource(MetricWriter writer, ClusterState cluster);

/// <summary>
/// A broker's metrics and health. It exists from the beginning of the start, so that a broker in a long recovery is known to be alive.
/// </summary>
public sealed class Monitoring : IRequestObserver
{
    /// <summary>Metrics are sent in pieces of this size. A source with many partitions may exceed it by its own size.</summary>
    private const int FlushBytes = 64 * 1024;

    private static readonly TimeSpan CheckLimit = TimeSpan.FromSeconds(5);

    private readonly IRequestMeter? _meter;
    private readonly TimeProvider _time;
    private volatile Content _content;

    internal Monitoring(IRequestMeter? meter, Func<CancellationToken, ValueTask<string>> describeStart, TimeProvider time)
    {
        _meter = meter;
        _time = time;
        _content = new Content(View: null, Sources: [], [new HealthCheck("start", async cancellation => await describeStart(cancellation))], JudgeClusterAsync: null, DescribeDurability: null);
    }

    /// <summary>The read model; null until the broker has started.</summary>
    public BrokerView? View => _content.View;

    /// <summary>Counts requests; null if there is no meter.</summary>
    internal IRequestObserver? Requests => _meter is null ? null : this;

    /// <summary>Writes all metrics in the Prometheus text format.</summary>
    public async Task WriteMetricsAsync(Stream output, CancellationToken cancellation)
    {
        Content content = _content;
        ArrayBufferWriter<byte> buffer = new(FlushBytes);
        MetricWriter writer = new(buffer);
        ProcessMetrics.Write(writer);
        ClusterState? cluster = content.View is null ? null : await content.View.ReadAsync();
        foreach (MetricSource source in content.Sources)
        {
            source(writer, cluster!);
            if (buffer.WrittenCount >= FlushBytes)
            {
                await output.WriteAsync(buffer.WrittenMemory, cancellation);
                buffer.ResetWrittenCount();
            }
        }

        await output.WriteAsync(buffer.WrittenMemory, cancellation);
        await (_meter?.WriteAsync(output, cancellation) ?? Task.CompletedTask);
    }

    /// <summary>Runs the readiness checks. The report's last line states the durability guarantee.</summary>
    public async Task<HealthReport> CheckAsync(CancellationToken cancellation)
    {
        Content content = _content;
        HealthReport report = await HealthReport.MakeAsync(content.Checks, CheckLimit, _time, cancellation);
        return content.DescribeDurability is { } describe ? report with { Text = $"{report.Text}{describe()}\n" } : report;
    }

    /// <summary>The health of the whole cluster; null until the broker has started.</summary>
    public async Task<ClusterHealth?> CheckClusterAsync(CancellationToken cancellation) =>
        _content.JudgeClusterAsync is { } judge ? await judge(cancellation) : null;

    void IRequestObserver.OnAnswered(RequestContext request) => _meter!.Count(request.ApiKey, request.ApiVersion, _time.GetElapsedTime(request.ReceivedAt).TotalMilliseconds);

    /// <summary>Called when the broker has started.</summary>
    internal void Serve(
        BrokerView view, MetricSource[] sources, HealthCheck[] checks, Func<CancellationToken, Task<ClusterHealth>> judgeCluster, Func<string> describeDurability) =>
        _content = new Content(view, sources, checks, judgeCluster, describeDurability);

    private sealed record Content(
        BrokerView? View, MetricSource[] Sources, HealthCheck[] Checks, Func<CancellationToken, Task<ClusterHealth>>? JudgeClusterAsync, Func<string>? DescribeDurability);
}
