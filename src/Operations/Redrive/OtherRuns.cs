using Compat.Client.Admin;
using Compat.Client.Cluster;

namespace Compat.Operations.Redrive;

/// <summary>Lets an active run finish. A new run would abort its transaction, and share groups read aborted records by default.</summary>
internal static class OtherRuns
{
    /// <summary>Older progress is no sign of an active run. The time allows for a clock that differs from the broker's.</summary>
    private const long RecentMs = 60_000;

    /// <summary>Returns when the topic's progress has stopped changing. The progress topic must exist.</summary>
    /// <exception cref="RedriveException">It still changes after the timeout.</exception>
    public static async Task WaitAsync(KafkaClient client, RedriveOptions options, CancellationToken cancellation)
    {
        var reader = new RecordSource(client, cancellation);
        long started = client.Time.GetTimestamp();
        long sinceMs = Math.Max(0, client.Time.GetUtcNow().ToUnixTimeMilliseconds() - RecentMs);
        long from = await client.ListOffsetAsync(RedriveProgress.Partition, sinceMs, cancellation: cancellation);
        while (from >= 0)
        {
            long end = await client.ListOffsetAsync(RedriveProgress.Partition, OffsetRequests.Latest, cancellation: cancellation);
            if (!await HasProgressAsync(reader, options.Topic, from, end))
            {
                return;
            }

            if (client.Time.GetElapsedTime(started) >= options.Timeout)
            {
                throw new RedriveException("another process is sending the same dead letters back; try again when it has finished");
            }

            from = end;
            await Task.Delay(options.QuietTime, client.Time, cancellation);
        }
    }

    private static async Task<bool> HasProgressAsync(RecordSource reader, string topic, long from, long end)
    {
        await foreach (StoredRecord record in reader.ReadUncommittedAsync(RedriveProgress.Partition, from, end))
        {
            if (RedriveProgress.IsAbout(topic, record))
            {
                return true;
            }
        }

        return false;
    }
}
