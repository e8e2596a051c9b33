using Compat.Log;
using Compat.Log.Segments;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Web.Console.Records;

/// <summary>Answers with the ends and the hidden ranges of a topic's logs, and with the states of some offsets. It reads only batch headers, because pages poll it.</summary>
internal static class TopicBounds
{
    private const int MaxOffsets = 500;
    private const int MaxAborted = 10;

    /// <summary>Aborted transactions are looked for among so many of the latest offsets.</summary>
    private const long AbortedWindow = 100_000;

    public static async Task GetAsync(ConsoleCall call)
    {
        TopicImage topic = call.Topic(AclOperation.Read);
        string[] places = call.Query("offsets")?.Split(',', StringSplitOptions.RemoveEmptyEntries) ?? [];
        if (places.Length > MaxOffsets)
        {
            throw ConsoleException.BadRequest($"offsets may name at most {MaxOffsets} records.");
        }

        Array.ForEach(places, place => ListRequest.PlaceOf(topic, place, out _));
        if (call.IsForwarded)
        {
            LeaderLogs logs = await LeaderLogs.OpenAsync(call, topic);
            Bounds? own = null;
            await logs.RunAsync(() => own = ReadOwn(logs, topic, places));
            await call.ReplyAsync(own!, RecordJson.Default.Bounds);
            return;
        }

        Dictionary<int, Task<BrokerReply>> leaders = [];
        foreach (PartitionRegistration partition in topic.Partitions)
        {
            leaders[partition.Leader] = leaders.GetValueOrDefault(partition.Leader)
                ?? LeaderLogs.AskAsync(call, partition.Leader, $"topics/{topic.Name}/bounds?offsets={string.Join(',', places)}");
        }

        BrokerReply[] replies = await Task.WhenAll(leaders.Values);
        List<Bounds> parts = [.. replies.Where(reply => reply.IsSuccess).Select(reply => reply.Read(RecordJson.Default.Bounds))];
        ILookup<int, PartitionBounds> found = parts.SelectMany(part => part.Partitions).ToLookup(each => each.Partition);
        List<PartitionBounds> partitions = [];
        List<ScanRange> missing = [];
        for (int index = 0; index < topic.Partitions.Length; index++)
        {
            if (found[index].LastOrDefault() is { } bounds)
            {
                partitions.Add(bounds);
                continue;
            }

            BrokerReply reply = await leaders[topic.Partitions[index].Leader];
            missing.Add(new ScanRange(index) { Problem = reply.Problem ?? "The leader cannot read the partition at the moment." });
        }

        var all = new Bounds(partitions, [.. parts.SelectMany(part => part.Offsets)], TopicScan.MissingOf(missing));
        await call.ReplyAsync(all, RecordJson.Default.Bounds);
    }

    private static Bounds ReadOwn(LeaderLogs leader, TopicImage topic, string[] places)
    {
        try
        {
            var logs = new IRecordLog?[topic.Partitions.Length];
            List<PartitionBounds> partitions = [];
            for (int partition = 0; partition < logs.Length; partition++)
            {
                if (leader.Find(partition) is { } log)
                {
                    logs[partition] = log;
                    partitions.Add(ReadPartition(partition, log));
                }
            }

            List<OffsetState> offsets = [];
            foreach (string place in places)
            {
                int partition = ListRequest.PlaceOf(topic, place, out long offset);
                if (logs[partition] is { } log && BatchBuffer.HeaderAt(log, Math.Max(offset, log.LogStartOffset)) is { } batch)
                {
                    RecordStates states = log.StatesOf(batch);
                    long? dueAt = states.HasFlag(RecordStates.NotDue) ? log.DueMsOf(batch) : null;
                    offsets.Add(new OffsetState(partition, offset, TimeOf(batch, offset), LogVisibility.NameOf(states), dueAt));
                }
            }

            return new Bounds(partitions, offsets, Missing: []);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            throw ConsoleException.Unavailable($"The log cannot be read: {e.Message}");
        }
    }

    private static PartitionBounds ReadPartition(int partition, IRecordLog log)
    {
        LogLimits limits = log.Limits;
        long start = log.LogStartOffset;
        long end = limits.EndOffset;
        long? firstTime = start < end ? TimeAt(log, start) : null;
        long? lastTime = start < end ? TimeAt(log, end - 1) : null;
        List<HiddenRange> hidden = [];
        List<AbortedTransaction> aborted = log.AbortedTransactions(Math.Max(start, end - AbortedWindow), end);
        for (int index = Math.Max(0, aborted.Count - MaxAborted); index < aborted.Count; index++)
        {
            AddHidden(RecordStates.Aborted, Math.Max(start, aborted[index].FirstOffset), aborted[index].LastOffset);
        }

        AddHidden(RecordStates.InOpenTransaction, Math.Max(start, limits.StableOffset), limits.HighWatermark);
        AddHidden(RecordStates.NotDue, limits.DueOffset, limits.HighWatermark);
        AddHidden(RecordStates.NotReplicated, limits.HighWatermark, end);
        return new PartitionBounds(
            partition, start, end, limits.HighWatermark, limits.StableOffset, limits.DueOffset, firstTime, lastTime, hidden);

        void AddHidden(RecordStates state, long from, long to)
        {
            if (from < to)
            {
                hidden.Add(new HiddenRange(LogVisibility.NameOf(state)!, from, to, TimeAt(log, from), TimeAt(log, to - 1)));
            }
        }
    }

    private static long TimeAt(IRecordLog log, long offset) => BatchBuffer.HeaderAt(log, offset) is { } batch ? TimeOf(batch, offset) : RecordBatch.NoTimestamp;

    /// <summary>A header has only the first and the greatest timestamp, so one in between is estimated.</summary>
    private static long TimeOf(in RecordBatchHeader batch, long offset) => offset >= batch.LastOffset || batch.HasDeleteHorizon || batch.TimestampType == TimestampType.LogAppendTime
        ? batch.MaxTimestamp
        : batch.BaseTimestamp + (long)((double)(batch.MaxTimestamp - batch.BaseTimestamp) * Math.Max(0, offset - batch.BaseOffset) / Math.Max(1, batch.LastOffsetDelta));
}
