using Compat.Brokers.Hosting;
using Compat.Log;
using Compat.Log.Tests.Faults;
using Compat.Seeding.Saving;
using Compat.Wire;

namespace Compat.Seeding.Tests.Saving;

public sealed class FlushBudgetTests
{
    private const int Partitions = 200;
    private const int FixedFlushes = 60;

    [Fact]
    public async Task A_restore_writes_back_two_files_for_each_partition()
    {
        using var folder = new TemporaryDirectory();
        string state = Path.Combine(folder.Path, "state.tar.zst");
        await using var machine = new SavingMachine(Path.Combine(folder.Path, "data"));
        await machine.StartAsync();
        await machine.ProduceAsync("orders", "value", Partitions);
        machine.Save(state);

        // The stop ends the background flushes of the first writes.
        await machine.EndAsync();
        await machine.StartAsync();
        long before = machine.Disk.FullFlushes;
        int files = 0;
        machine.Disk.Before = (operation, _) => Interlocked.Add(ref files, operation == StorageOperation.Flush ? 1 : 0);

        await machine.RestoreAsync(RestoreMode.Replace, state);

        // macOS waits for each full flush, and Windows also for each file.
        Assert.InRange(machine.Disk.FullFlushes - before, 1, FixedFlushes);
        Assert.InRange(files, Partitions, (2 * Partitions) + FixedFlushes);
        Assert.True(new SeedHost(machine.Brokers[0]).Logs.TryGet(new TopicPartition("orders", Partitions - 1), out PartitionLog? last));
        Assert.Equal(1, last.LogEndOffset);
    }
}
