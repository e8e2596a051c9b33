using Compat.Brokers.Platform;
using Compat.Brokers.Views;
using Compat.Platform;

namespace Compat.Brokers.Metrics;

/// <summary>
/// How idle the threads are that serve connections. The same threads receive, carry out and answer, so Kafka's network processors and
/// request handlers are one here. The operating system's count of their processor time costs them nothing.
/// </summary>
/// <param name="time">The clock.</param>
internal sealed class RequestThreadMetricSource(TimeProvider time) : IMetricSource
{
    private readonly RecentRate _busy = new(time, ProcessCounters.ThreadsNamed(SocketPoller.ThreadName)?.ProcessorTime.TotalSeconds ?? 0);

    /// <inheritdoc/>
    public void Write(MetricWriter writer, ClusterState cluster)
    {
        if (ProcessCounters.ThreadsNamed(SocketPoller.ThreadName) is var (count, processorTime))
        {
            double idle = Math.Clamp(1 - (_busy.PerSecond(processorTime.TotalSeconds) / count), 0, 1);
            const string Help = "Share of the last minute in which the threads that serve connections did not use a processor.";
            writer.Gauge("kafka_network_socketserver_networkprocessoravgidle_percent", Help).Sample(idle);
            writer.Gauge("kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent", Help).Sample(idle);
        }
    }
}
