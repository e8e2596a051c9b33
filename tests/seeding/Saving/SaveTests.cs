using Compat.Brokers.Clients;
using Compat.Operations.States;
using Compat.Platform;
using Compat.Platform.Files;
using Compat.Platform.Processes;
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
    public async Task SaveAsync_fails_and_leaves_no_file_if_a_log_is_damaged_at_its_end()
    {
        using var folder = new TemporaryDirectory();
        string data = Path.Combine(folder.Path, "data");
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { DataDirectory = data }, Token);
        await kafka.Topic("orders").ProduceAsync("key", "value", partition: 0);
        SavingMachine.DamageEnd(Directory.GetDirectories(data, "orders-0", SearchOption.AllDirectories).Single());

        string file = Path.Combine(folder.Path, "state.tar");
        IOException error = await Assert.ThrowsAsync<IOException>(() => kafka.SaveAsync(file, cancellationToken: Token));

        Assert.Contains("orders-0 is damaged", error.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(folder.Path));
    }

    [Fact]
    public void PendingFile_has_no_name_that_a_kill_could_leave_behind()
    {
        Assert.SkipUnless(Capabilities.HasNamelessFiles, "Only Linux has O_TMPFILE.");
        using var folder = new TemporaryDirectory();
        string path = Path.Combine(folder.Path, "state.tar");
        File.WriteAllText(path, "old");
        using var file = new PendingFile(path);

        file.Stream.Write("new"u8);
        Assert.Equal([path], Directory.GetFiles(folder.Path));
        Assert.Equal("old", File.ReadAllText(path));

        file.Complete();
        Assert.Equal([path], Directory.GetFiles(folder.Path));
        Assert.Equal("new", File.ReadAllText(path));
        Assert.True(HostMachine.IsPrivate(path));
    }

    [Fact]
    public void RestoreSpace_refuses_a_growth_beyond_the_volume()
    {
        using var folder = new TemporaryDirectory();
        IStorage storage = HostMachine.CreateStorage();
        long size = storage.Volume(folder.Path).TotalBytes;

        RestoreSpace.Demand(storage, [folder.Path], growth: -size);
        Assert.Throws<StorageFullException>(() => RestoreSpace.Demand(storage, [folder.Path], growth: size));
    }

    [Fact]
    public void ClientAdvice_names_Streams_instances_and_names_franz_go_only_if_a_topic_has_shrunk()
    {
        ClientIdentity[] clients =
        [
            new("count-StreamThread-1-consumer", "apache-kafka-java 4.1.0", "localhost", ""),
            new("count-StreamThread-2-producer", "apache-kafka-java 4.1.0", "localhost", ""),
            new("shop", "kgo 1.19.0", "localhost", ""),
            new("billing", "librdkafka 2.6.0", "localhost", ""),
        ];
        var after = new SavedState { Topics = { new SavedTopic("orders", 1) { Partitions = { new SavedPartition() } } } };

        string streams = Assert.Single(ClientAdvice.For(RestoreMode.Replace, new() { ["orders"] = 1 }, after, clients));
        string franzGo = Assert.Single(ClientAdvice.For(RestoreMode.Undo, new() { ["orders"] = 2 }, after, clients[2..]));
        string stopped = Assert.Single(ClientAdvice.For(RestoreMode.Replace, new() { ["count-store-changelog"] = 1 }, after, []));

        Assert.EndsWith("restart: count at localhost.", streams, StringComparison.Ordinal);
        Assert.EndsWith("clients: shop at localhost. Topics: orders.", franzGo, StringComparison.Ordinal);
        Assert.Contains("state.dir", stopped, StringComparison.Ordinal);
        Assert.Empty(ClientAdvice.For(RestoreMode.Add, new() { ["orders"] = 2 }, after, clients));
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
