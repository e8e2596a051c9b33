using System.Net;
using System.Net.Sockets;
using Compat.Log;
using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Seeding.Sources;
using Compat.Server.Hosting;
using static Compat.Seeding.Tests.Start.GatedCluster;

namespace Compat.Seeding.Tests.Start;

public class SeedRunTests
{
    private readonly MemoryStorage _storage = new(HostMachine.Time);

    [Theory]
    [InlineData(1, 11863L)]
    [InlineData(3, 11863L)]
    [InlineData(3, 5_000_000_000L)]
    public async Task All_replicas_have_the_offsets_and_gaps_after_a_kill(int brokers, long first)
    {
        MemoryStorage killed;
        await using (GatedCluster cluster = await StartAsync(brokers, _storage))
        {
            await cluster.LoadAsync(target =>
            {
                PartitionFiller filler = target.Fill("orders", 0);
                filler.StartAt(first + 2);
                filler.Append(Batch(first, 5));
                filler.Append(Batch(first + 100, 5));
                filler.AppendAtEnd(Batch(0, 3));
                filler.EndAt(first + 200);
            });
            killed = _storage.Copy();
        }

        await using GatedCluster restarted = await StartAsync(brokers, killed);
        await restarted.LoadAsync(_ => Assert.Fail("An existing topic is filled."));
        Assert.All(restarted.Replicas(), log =>
        {
            Assert.Equal((first + 2, first + 200, first + 200), (log.LogStartOffset, log.HighWatermark, log.LogEndOffset));

            // The records are decades old, and the default retention is a week. Only an empty segment below the start may go.
            int emptySegments = first > int.MaxValue ? 1 : 0;
            Assert.Equal(emptySegments, log.DeleteOldSegments());
            Assert.Equal([first, first + 100, first + 105, first + 199], log.ReadBatches(first + 2).Select(batch => batch.BaseOffset));
        });
    }

    [Fact]
    public async Task Loaded_records_expire_when_the_retention_has_passed_since_the_loading()
    {
        await using GatedCluster cluster = await StartAsync(1, _storage, "log.retention.ms=1");
        await cluster.LoadAsync(target => target.Fill("orders", 0).Append(Batch(0, 5)));
        PartitionLog log = cluster.Replicas()[0];
        await Eventually.True(() => log.DeleteOldSegments() > 0 || log.LogStartOffset == 5);
    }

    [Fact]
    public async Task An_empty_partition_starts_where_it_is_told()
    {
        await using GatedCluster cluster = await StartAsync(3, _storage);
        await cluster.LoadAsync(target => target.Fill("orders", 0).StartAt(70));
        Assert.All(cluster.Replicas(), log => Assert.Equal((70, 70), (log.LogStartOffset, log.LogEndOffset)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_kill_while_filling_leaves_no_half_topic(int brokers)
    {
        MemoryStorage? killed = null;
        await using (GatedCluster cluster = await StartAsync(brokers, _storage))
        {
            await cluster.LoadAsync(target =>
            {
                target.Fill("orders", 0).Append(Batch(0, 5));
                killed = _storage.Copy();
            });
        }

        await using (GatedCluster withoutFiles = await StartAsync(brokers, killed!.Copy(), "delete.topic.enable=false"))
        {
            Assert.Contains("orders", withoutFiles.Topics);
            await withoutFiles.LoadNothingAsync();
            Assert.Empty(withoutFiles.Topics);
        }

        await using GatedCluster again = await StartAsync(brokers, killed);
        await again.LoadAsync(target => target.Fill("orders", 0).AppendAtEnd(Batch(0, 8)));
        Assert.All(again.Replicas(), log => Assert.Equal((0, 8), (log.LogStartOffset, log.LogEndOffset)));
    }

    [Fact]
    public async Task A_stop_while_filling_is_cleaned_up_by_the_next_start()
    {
        using var stopping = new CancellationTokenSource();
        await using (GatedCluster cluster = await StartAsync(1, _storage))
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cluster.LoadUntilAsync(
                target =>
                {
                    target.Fill("orders", 0).Append(Batch(0, 5));
                    stopping.Cancel();
                },
                stopping.Token));
        }

        await using GatedCluster next = await StartAsync(1, _storage);
        await next.LoadNothingAsync();
        Assert.Empty(next.Topics);
    }

    [Theory]
    [InlineData("checksum")]
    [InlineData("below the log end")]
    [InlineData("incomplete")]
    public async Task An_error_while_applying_takes_everything_back(string reason)
    {
        byte[] bad = Batch(reason == "below the log end" ? 4 : 5, 5);
        bad[^1] ^= (byte)(reason == "checksum" ? 1 : 0);
        List<int> undone = [];
        await using GatedCluster cluster = await StartAsync(1, _storage, "delete.topic.enable=false");

        BrokerStartException error = await Assert.ThrowsAsync<BrokerStartException>(() => cluster.LoadAsync(target =>
        {
            target.OnFailure(async _ => undone.Add(await Task.FromResult(1)));
            target.OnFailure(async _ => undone.Add(await Task.FromResult(2)));
            target.Fill("orders", 0).Append(Batch(0, 5));
            target.Fill("orders", 0).Append(reason == "incomplete" ? bad[..^1] : bad);
        }));

        Assert.StartsWith("The partition orders-0 cannot be filled: ", error.Message, StringComparison.Ordinal);
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.Equal([2, 1], undone);
        Assert.Empty(cluster.Topics);
        Assert.False(_storage.FileExists("/data/unfinished-topics"));
    }

    [Fact]
    public async Task Clients_are_refused_until_the_brokers_listen()
    {
        SystemFeatures.RequireRefusalBeforeListen();
        await using GatedCluster cluster = await StartAsync(3, _storage);
        await cluster.LoadAsync(target => target.Fill("orders", 0).Append(Batch(0, 5)));
        foreach (Brokers.Hosting.Broker broker in cluster.Brokers)
        {
            using TcpClient early = new(), late = new();
            await Assert.ThrowsAsync<SocketException>(async () => await early.ConnectAsync(IPAddress.Loopback, broker.Listeners[0].Port, TestContext.Current.CancellationToken));
            broker.Listen();
            await late.ConnectAsync(IPAddress.Loopback, broker.Listeners[0].Port, TestContext.Current.CancellationToken);
        }
    }
}
