using Compat.Log.Storage;
using Compat.Seeding.Saving;
using Compat.Testing;

namespace Compat.Seeding.Tests.Saving;

public class SaveTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_state_of_three_brokers_is_restored_on_one_and_on_the_same_three()
    {
        using var folder = new TemporaryDirectory();
        string file = Path.Combine(folder.Path, "state.tar.zst");
        await using TestKafka three = await TestKafka.StartAsync(3, Token);
        await using TestKafka one = await TestKafka.StartAsync(1, Token);
        await three.CreateTopicAsync("orders", partitions: 2, replicas: 3);
        await three.Topic("orders").ProduceAsync("key", "saved", partition: 1);
        await three.SaveAsync(file, cancellationToken: Token);

        foreach (TestKafka kafka in (TestKafka[])[three, one])
        {
            await kafka.Topic("orders").ProduceAsync("key", "later", partition: 0);
            await kafka.CreateTopicAsync("other");
            await kafka.RestoreAsync(file, Token);

            Assert.Equal((0, 1, 0), (kafka.EndOf("orders", 0), kafka.EndOf("orders", 1), kafka.PartitionsOf("other")));
            Assert.Single(await kafka.Topic("orders").ReadAsync());
        }
    }

    [Fact]
    public void A_kill_before_the_commit_keeps_the_former_undo()
    {
        MemoryStorage storage = WithUndo(out RestoreFiles files);

        files = new RestoreFiles(storage, "/data");

        Assert.Null(files.Pending);
        Assert.Equal("oldest", storage.ReadAllText(files.UndoPath));
        Assert.Single(storage.List("/data"));
    }

    [Fact]
    public void A_kill_after_the_commit_keeps_both_states()
    {
        MemoryStorage storage = WithUndo(out RestoreFiles files);
        storage.ReplaceAllText($"/data/{RestoreFiles.MarkerName}", "1 undo\n", flush: true);

        files = new RestoreFiles(storage, "/data");

        Assert.Equal((RestoreMode.Undo, "next", "present"), (files.Pending, storage.ReadAllText(files.PendingPath), storage.ReadAllText(files.UndoPath)));
        files.Complete();
        Assert.Equal([RestoreFiles.UndoName], storage.List("/data").Select(entry => entry.Name));
    }

    private static MemoryStorage WithUndo(out RestoreFiles files)
    {
        var storage = new MemoryStorage(TimeProvider.System);
        storage.CreateDirectory("/data");
        files = new RestoreFiles(storage, "/data");
        storage.ReplaceAllText(files.UndoPath, "oldest", flush: true);
        storage.ReplaceAllText(files.NextPath, "next", flush: true);
        storage.ReplaceAllText(files.NextUndoPath, "present", flush: true);
        return storage;
    }
}
