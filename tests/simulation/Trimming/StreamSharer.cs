using Compat.Log;
using Compat.Simulation.Choosing;
using Compat.Simulation.Compaction;
using Compat.Simulation.PowerCuts;

namespace Compat.Simulation.Trimming;

/// <summary>A share group that falls behind the log start of the trimmed topic. In the end it must have got every record that is left.</summary>
internal sealed class StreamSharer(SimulationContext context, RetentionBounds bounds)
{
    private const int ShortestPauseMs = 10;
    private const int SlowPauseMs = 2_000;
    private const int QuickPauseMs = 20;

    private static readonly Choice Shared = new("shared-stream", 50);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly HashSet<(int Partition, long Offset)> _shared = [];
    private Application? _application;

    public async Task RunAsync()
    {
        if (!context.Choices.Has(Shared))
        {
            return;
        }

        _application = new Application(context);
        for (int partition = 0; partition < TrimmedTopic.Partitions; partition++)
        {
            await _application.Client.FindLeaderAsync(TrimmedTopic.Name, partition);
            await new ShareSessionClient(_application).InitializeAsync(new(TrimmedTopic.Name, partition));
        }

        while (!context.IsEnding)
        {
            await ReadAsync(_application, SlowPauseMs);
        }
    }

    public Task CheckAsync(Driver driver) => driver.CompleteAsync(ReadTheRestAsync(), Patience, () => $"the share group had got {FindUnshared()}");

    private async Task ReadTheRestAsync()
    {
        while (_application is not null && FindUnshared() is not null)
        {
            await ReadAsync(_application, QuickPauseMs);
        }
    }

    private async Task ReadAsync(Application application, int longestPauseMs)
    {
        int partition = application.Client.Random.Next(TrimmedTopic.Partitions);
        foreach (long offset in await new ShareSessionClient(application).ReadAsync(new(TrimmedTopic.Name, partition)))
        {
            _shared.Add((partition, offset));
        }

        await application.Client.PauseAsync(ShortestPauseMs, longestPauseMs);
    }

    private string? FindUnshared() => TrimmedTopic.ReplicasIn(context)
        .Where(each => each.Partition.IsLeader)
        .SelectMany(each => UnsharedIn(each.Partition.Log))
        .FirstOrDefault();

    private IEnumerable<string> UnsharedIn(PartitionLog log)
    {
        // The group has skipped the records that an earlier leader had deleted.
        int partition = log.TopicPartition.Partition;
        long start = bounds.HighestStart(partition);
        return log.ReadBatches(log.LogStartOffset)
            .Where(batch => !batch.IsControl)
            .SelectMany(batch => StoredBatch.Of(batch).Records)
            .Where(record => record.Offset >= start && !_shared.Contains((partition, record.Offset)))
            .Select(record => $"offset {record.Offset} of {log}");
    }
}
