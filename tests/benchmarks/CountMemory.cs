using Compat.Testing;

namespace Compat.Benchmarks.Tests;

/// <summary>The memory that a count of 300 MB of records adds to a .NET test. tests/sdk/count_benchmark.py measures the test server.</summary>
internal static class CountMemory
{
    private const int Records = 1500;
    private const int RecordBytes = 200_000;
    private const int MaxMegabytes = 100;

    public static async Task<int> MeasureAsync()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        KafkaTopic topic = kafka.Topic("large");
        byte[] value = new byte[RecordBytes];
        for (int i = 0; i < Records; i++)
        {
            await topic.ProduceBytesAsync(null, value);
        }

        // The count could otherwise reuse memory that the loading has left.
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        long before = Environment.WorkingSet;
        long allocatedBefore = GC.GetTotalAllocatedBytes(precise: true);
        long peak = before;
        Task counting = Task.Run(() => topic.ShouldHaveAsync(Records));

        // The system's own peak includes the loading.
        while (!counting.IsCompleted)
        {
            await Task.Delay(1);
            peak = Math.Max(peak, Environment.WorkingSet);
        }

        await counting;
        long added = (peak - before) >> 20;
        long allocated = (GC.GetTotalAllocatedBytes(precise: true) - allocatedBefore) >> 20;
        Console.WriteLine($"The count added {added} MB of at most {MaxMegabytes} MB. With garbage, it allocated {allocated} MB.");
        return added <= MaxMegabytes ? 0 : 1;
    }
}
