using System.Diagnostics;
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

        long before = Environment.WorkingSet;
        long allocatedBefore = GC.GetTotalAllocatedBytes(precise: true);
        await topic.ShouldHaveAsync(Records);

        using var process = Process.GetCurrentProcess();
        long added = (Math.Max(process.PeakWorkingSet64, Environment.WorkingSet) - before) >> 20;
        long allocated = (GC.GetTotalAllocatedBytes(precise: true) - allocatedBefore) >> 20;
        Console.WriteLine($"The count added {added} MB of at most {MaxMegabytes} MB. With garbage, it allocated {allocated} MB.");
        return added <= MaxMegabytes ? 0 : 1;
    }
}
