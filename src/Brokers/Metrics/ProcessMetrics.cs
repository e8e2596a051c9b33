using System.Diagnostics;
using Compat.Platform.Network;
using Compat.Platform.Processes;

namespace Compat.Brokers.Metrics;

/// <summary>
/// Process metrics that dashboards expect under names that prometheus-net does not use. The jvm_ metrics have the .NET runtime's
/// values, because Kafka dashboards query only those names.
/// </summary>
internal static class ProcessMetrics
{
    private const string Runtime = ".NET";

    /// <summary>Writes them all.</summary>
    public static void Write(MetricWriter writer)
    {
        using Process self = Process.GetCurrentProcess();
        writer.Gauge("process_resident_memory_bytes", "Resident memory of the process in bytes.").Sample(Environment.WorkingSet);
        writer.Gauge("process_open_fds", "Open file descriptors of the process.").Sample(self.HandleCount);
        writer.Counter("dotnet_gc_pause_seconds_total", "How long garbage collections have stopped the process.")
            .Sample(GC.GetTotalPauseDuration().TotalSeconds);
        writer.Counter("dotnet_gc_allocated_bytes_total", "Bytes allocated on the managed heap.").Sample(GC.GetTotalAllocatedBytes());
        WriteAsJvm(writer, self);
        if (ProcessCounters.DiskBytes() is var (read, written))
        {
            writer.Gauge("kafka_server_kafkaserver_linux_disk_read_bytes", "Bytes that the process has read from disks.").Sample(read);
            writer.Gauge("kafka_server_kafkaserver_linux_disk_write_bytes", "Bytes that the process has written to disks.").Sample(written);
        }
    }

    /// <summary>
    /// The idle ratio of the connection threads. The same threads receive, process and respond, so Kafka's network processors and
    /// request handlers have the same value here. The operating system measures their CPU time without overhead.
    /// </summary>
    public static MetricSource OfRequestThreads(TimeProvider time)
    {
        var busy = new RecentRate(time, ProcessCounters.ThreadsNamed(SocketPoller.ThreadName)?.ProcessorTime.TotalSeconds ?? 0);
        return (writer, _) =>
        {
            if (ProcessCounters.ThreadsNamed(SocketPoller.ThreadName) is var (count, processorTime))
            {
                double idle = Math.Clamp(1 - (busy.PerSecond(processorTime.TotalSeconds) / count), 0, 1);
                const string Help = "Share of the last minute in which the threads that serve connections did not use a processor.";
                writer.Gauge("kafka_network_socketserver_networkprocessoravgidle_percent", Help).Sample(idle);
                writer.Gauge("kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent", Help).Sample(idle);
            }
        };
    }

    private static void WriteAsJvm(MetricWriter writer, Process self)
    {
        writer.Gauge("jvm_memory_used_bytes", "Bytes of the .NET runtime's managed heap that are in use.").Sample("area", "heap", GC.GetTotalMemory(forceFullCollection: false));
        writer.Gauge("jvm_threads_current", "Threads of the process.").Sample(self.Threads.Count);

        // Every collection includes generation 0, so this is the total.
        writer.Counter("jvm_gc_collection_seconds_count", "Garbage collections of the .NET runtime.").Sample("gc", Runtime, GC.CollectionCount(0));
        writer.Counter("jvm_gc_collection_seconds_sum", "Seconds for which they have stopped the process.").Sample("gc", Runtime, GC.GetTotalPauseDuration().TotalSeconds);
    }
}
