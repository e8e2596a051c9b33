using Compat.Brokers.Sharing;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using static Compat.Brokers.Tests.Sharing.ShareGroupTests;

namespace Compat.Brokers.Tests.Sharing;

/// <summary>What many, silent, missing and full do to share groups.</summary>
public class ShareGroupFaultTests
{
    // The records of these tests are from 1970, and time passes.
    private const string Retention = "log.retention.ms=-1";

    [Fact]
    public async Task A_thousand_groups_have_each_record_once_and_leave_nothing_behind()
    {
        const int Groups = 1_000;
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        SharePartitions partitions = broker.Parts.Sharing.Partitions;
        using TestClient producer = await broker.ConnectAsync();
        using (TestClient client = await broker.ConnectAsync())
        {
            ShareMember[] members = [.. Enumerable.Range(0, Groups).Select(index => new ShareMember(broker, client, "m", $"g{index}"))];
            foreach (ShareMember member in members)
            {
                await member.JoinAsync();
                Assert.Empty(await member.ReadAsync());
            }

            await ProduceAsync(producer, "1");
            foreach (ShareMember member in members)
            {
                Assert.Equal([(0L, "1", 1)], await member.ReadAsync());
                Assert.Equal(ErrorCode.None, await member.AcknowledgeAsync(2, 0, 0, 1));
                Assert.Empty(await member.ReadAsync());
            }

            Assert.Equal(Groups, partitions.All.Count);
        }

        await Eventually.True(() => partitions.All.Count == 0);
    }

    [Fact]
    public async Task A_worker_that_never_answers_holds_up_the_others_for_one_lock()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Retention, "group.share.partition.max.record.locks=100");
        using TestClient client = await broker.ConnectAsync();
        using TestClient other = await broker.ConnectAsync();
        var silent = new ShareMember(broker, client, "silent");
        var worker = new ShareMember(broker, other, "worker");
        await silent.JoinAsync();
        await worker.JoinAsync();
        await silent.ReadAsync();
        await ProduceAsync(client, [.. Enumerable.Range(0, 100).Select(value => $"{value}")]);
        Assert.Equal(100, (await silent.ReadAsync()).Count);
        await ProduceAsync(client, "next");
        Assert.Empty(await worker.ReadAsync());

        Task<List<(long Offset, string Value, int Delivery)>> waiting = worker.ReadAsync(maxWaitMs: 60_000);

        // In one step: the worker's own lock would end if time went on until the test has its answer.
        broker.Time.Advance(TimeSpan.FromSeconds(31));
        List<(long Offset, string Value, int Delivery)> read = await waiting;
        Assert.Equal(Enumerable.Range(0, 100).Select(offset => ((long)offset, 2)), read.Select(record => (record.Offset, record.Delivery)));

        // Whoever comes too late changes nothing.
        Assert.Equal(ErrorCode.InvalidRecordState, await silent.AcknowledgeAsync(2, 0, 99, 3));
        Assert.Equal(ErrorCode.None, await worker.AcknowledgeAsync(2, 0, 99, 1));
        Assert.Equal([(100L, "next", 1)], await worker.ReadAsync());
    }

    [Fact]
    public async Task A_topic_that_is_created_again_is_a_new_one_to_the_group()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Retention);
        using TestClient client = await broker.ConnectAsync();
        var member = new ShareMember(broker, client, "m");
        await member.ConfigureAsync(("share.auto.offset.reset", "earliest"));
        await member.JoinAsync();
        await ProduceAsync(client, "1", "2", "3");
        await Eventually.True(async () => (await member.ReadAsync()).Count == 3);
        Assert.Equal(ErrorCode.None, await member.AcknowledgeAsync(2, 0, 1, 1));

        await broker.DeleteTopicAsync(MemoryBroker.Topic);
        await broker.CreateTopicAsync(MemoryBroker.Topic, 1);
        await ProduceAsync(client, "anew");
        List<(long Offset, string Value, int Delivery)> read = [];
        await Eventually.True(async () =>
        {
            // The group learns of it with time.
            broker.Time.Advance(TimeSpan.FromSeconds(1));
            Assert.Equal(ErrorCode.None, (await member.HeartbeatAsync()).ErrorCode);
            read = await member.ReadAsync();
            return read.Count > 0;
        });
        Assert.Equal([(0L, "anew", 1)], read);
        Assert.Equal(ErrorCode.None, await member.AcknowledgeAsync(2, 0, 0, 1));
        Assert.Equal(broker.TopicId, Assert.Single((await member.DescribeOffsetsAsync(1)).Topics).TopicId);
    }

    /// <summary>By default a group begins with the next record. That is one of a topic's first if the topic comes later than the group.</summary>
    [Fact]
    public async Task Workers_that_were_there_before_their_topic_miss_nothing()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Retention);
        using TestClient client = await broker.ConnectAsync();
        await broker.DeleteTopicAsync(MemoryBroker.Topic);
        var member = new ShareMember(broker, client, "m");
        Assert.Equal(ErrorCode.None, (await member.HeartbeatAsync(0)).ErrorCode);
        foreach (string value in new[] { "first", "anew" })
        {
            await broker.CreateTopicAsync(MemoryBroker.Topic, 1);
            await ProduceAsync(client, value);
            List<(long Offset, string Value, int Delivery)> read = [];
            await Eventually.True(async () =>
            {
                broker.Time.Advance(TimeSpan.FromSeconds(1));
                Assert.Equal(ErrorCode.None, (await member.HeartbeatAsync()).ErrorCode);
                read = await member.ReadAsync();
                return read.Count > 0;
            });
            Assert.Equal([(0L, value, 1)], read);
            Assert.Equal(ErrorCode.None, await member.AcknowledgeAsync(2, 0, 0, 1));
            await broker.DeleteTopicAsync(MemoryBroker.Topic);
        }
    }

    [Fact]
    public async Task A_group_that_rests_keeps_its_place_however_little_logs_may_take()
    {
        string[] settings = [Retention, "log.retention.bytes=1", "log.roll.ms=1000"];
        MemoryBroker broker = await MemoryBroker.StartAsync([.. settings, "share.coordinator.state.topic.num.partitions=1"]);
        using (TestClient client = await broker.ConnectAsync())
        {
            foreach (string group in new[] { "g", "h" })
            {
                var member = new ShareMember(broker, client, "m", group);
                await member.ConfigureAsync(("share.auto.offset.reset", "earliest"));
                await member.JoinAsync();
                await ProduceAtAsync(client, broker.Time.GetUtcNow().ToUnixTimeMilliseconds(), "before");
                List<(long Offset, string Value, int Delivery)> before = await member.ReadSomeAsync();
                Assert.Equal(ErrorCode.None, await member.AcknowledgeAsync(2, before[0].Offset, before[^1].Offset, 1));
                broker.Time.Advance(TimeSpan.FromSeconds(2));
            }

            Compat.Log.PartitionLog orders = Assert.Single(broker.Parts.Partitions.All, partition => partition.TopicPartition == new TopicPartition(MemoryBroker.Topic, 0)).Log;
            await ProduceAtAsync(client, broker.Time.GetUtcNow().ToUnixTimeMilliseconds(), "later");
            await Eventually.True(() => orders.LogStartOffset == 2, broker.Time, TimeSpan.FromMinutes(1));
        }

        await broker.DisposeAsync();
        await using MemoryBroker again = await broker.RestartAsync(settings);
        using TestClient next = await again.ConnectAsync();
        var successor = new ShareMember(again, next, "n");
        await successor.JoinAsync();
        List<(long Offset, string Value, int Delivery)> read = await successor.ReadSomeAsync();
        Assert.Equal([(2L, "later", 1)], read);
        Assert.DoesNotContain(again.Loggers.Lines, line => line.Text.Contains("is lost. The group restarts", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_group_whose_progress_is_lost_begins_again()
    {
        MemoryBroker broker = await MemoryBroker.StartAsync(Retention);
        using (TestClient client = await broker.ConnectAsync())
        {
            var member = new ShareMember(broker, client, "m");
            await member.ConfigureAsync(("share.auto.offset.reset", "earliest"));
            await member.JoinAsync();
            await ProduceAsync(client, "1");
            await Eventually.True(async () => (await member.ReadAsync()).Count > 0);
            Assert.Equal(ErrorCode.None, await member.AcknowledgeAsync(2, 0, 0, 1));
        }

        await broker.DisposeAsync();
        foreach (StorageEntry lost in broker.Storage.List("/data").Where(entry => entry.Name.StartsWith("__share_group_state", StringComparison.Ordinal)))
        {
            broker.Storage.DeleteDirectory($"/data/{lost.Name}");
        }

        await using MemoryBroker again = await broker.RestartAsync(Retention);
        using TestClient next = await again.ConnectAsync();
        var successor = new ShareMember(again, next, "n");
        await successor.JoinAsync();
        List<(long Offset, string Value, int Delivery)> read = [];
        await Eventually.True(async () =>
        {
            again.Time.Advance(TimeSpan.FromSeconds(1));
            read = await successor.ReadAsync();
            return read.Count > 0;
        });
        Assert.Equal([(0L, "1", 1)], read);
        Assert.Contains(again.Loggers.Lines, line => line.Text.Contains("is lost. The group restarts", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Records_of_a_new_disk_are_new_to_the_group()
    {
        MemoryBroker broker = await MemoryBroker.StartAsync(Retention);
        using (TestClient client = await broker.ConnectAsync())
        {
            var member = new ShareMember(broker, client, "m");
            await member.JoinAsync();
            await member.ReadAsync();
            await ProduceAsync(client, "1", "2", "3");
            await member.ReadAsync();
            Assert.Equal(ErrorCode.None, await member.AcknowledgeAsync(2, 0, 2, 1));
        }

        await broker.DisposeAsync();
        broker.Storage.DeleteDirectory($"/data/{MemoryBroker.Topic}-0");
        await using MemoryBroker again = await broker.RestartAsync(Retention);
        using TestClient next = await again.ConnectAsync();
        await ProduceAsync(next, "anew");
        var successor = new ShareMember(again, next, "n");
        await successor.JoinAsync();
        List<(long Offset, string Value, int Delivery)> read = await successor.ReadSomeAsync();
        Assert.Equal([(0L, "anew", 1)], read);
        Assert.Single(again.Loggers.Lines, line => line.Text.Contains("records are lost", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Needs", "Time")]
    public async Task Records_stay_with_the_group_while_the_device_of_its_progress_is_full()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Retention);
        using TestClient client = await broker.ConnectAsync();
        var member = new ShareMember(broker, client, "m");
        await member.JoinAsync();
        await member.ReadAsync();
        await ProduceAsync(client, "1", "2", "3");
        Assert.Equal(3, (await member.ReadAsync()).Count);

        broker.Faults.Fault = (operation, path) =>
            operation == StorageOperation.Write && path.Contains("__share_group_state", StringComparison.Ordinal) ? new StorageFullException("No room left.") : null;
        Task<ErrorCode> refused = member.AcknowledgeAsync(2, 0, 2, 1);
        await Eventually.True(() => refused.IsCompleted, broker.Time, TimeSpan.FromMilliseconds(100));
        Assert.NotEqual(ErrorCode.None, await refused);

        broker.Faults.Heal();
        List<(long Offset, string Value, int Delivery)> read = [];
        await Eventually.True(async () =>
        {
            broker.Time.Advance(TimeSpan.FromSeconds(1));
            read = await member.ReadAsync();
            return read.Count > 0;
        });
        Assert.Equal([(0L, "1", 2), (1L, "2", 2), (2L, "3", 2)], read);

        // The lock ends after 30 s, however long the answer takes.
        Task<ErrorCode> taken = member.AcknowledgeAsync(2, 0, 2, 1);
        await Eventually.True(() => taken.IsCompleted, broker.Time, TimeSpan.FromMilliseconds(1));
        Assert.Equal(ErrorCode.None, await taken);
    }
}
