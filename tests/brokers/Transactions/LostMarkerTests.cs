using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Log;
using Compat.Log.Checkpoints;
using Compat.Platform.Files;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Transactions;

/// <summary>After a kill, a damaged last marker looks like a torn end. Only the coordinator shows that its transaction had ended.</summary>
public sealed class LostMarkerTests
{
    private const string Orders = MemoryBroker.Topic;
    private const string Records = $"/data/{Orders}-0/00000000000000000000.log";
    private const string States = "/data/__transaction_state-0/00000000000000000000.log";
    private const string OneCoordinator = "transaction.state.log.num.partitions=1";

    private static readonly string[] Flushing = [OneCoordinator, "log.flush.interval.messages=1"];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_committed_transaction_with_a_damaged_marker_is_refused_and_not_aborted_in_silence(bool isProducerFaster)
    {
        Remains remains = await KillAsync(Flushing, commits: true);
        remains.DamageEnd(Records);

        MemoryBroker broker = await remains.StartAsync(Flushing);
        if (isProducerFaster)
        {
            using TestClient client = await broker.ConnectAsync();
            await Eventually.True(() => broker.Parts.Coordination.Transactions.IsLoaded);
            var next = new TransactionClient(client);
            Assert.Equal(ErrorCode.None, await next.InitAsync());
            Assert.Equal(ErrorCode.ConcurrentTransactions, await next.ProduceAsync(12, 0, "next"));
        }

        await UntilAbortedAsync(broker);
        Assert.Equal((ErrorCode.CorruptMessage, ErrorCode.None), (await ReadAsync(broker, 0), await ReadAsync(broker, 1)));
        Assert.Contains(broker.Loggers.Lines, line => line.Level == LogLevel.Warning && line.Text.Contains("offsets 0 to 0 is unknown", StringComparison.Ordinal));
        await broker.DisposeAsync();

        await using MemoryBroker again = await broker.RestartAsync(Flushing);
        Assert.Equal(ErrorCode.CorruptMessage, await ReadAsync(again, 0));
    }

    [Fact]
    public async Task A_power_failure_with_a_torn_end_lets_the_open_transaction_commit()
    {
        Remains remains = await KillAsync(Flushing, commits: false);
        remains.Storage.WriteAllBytes(Records, [.. remains.Storage.ReadAllBytes(Records)!, .. new byte[100]], flush: false);

        await using MemoryBroker broker = await remains.StartAsync(Flushing);
        await Eventually.True(() => broker.Parts.Coordination.Transactions.IsLoaded);
        Assert.True(await broker.Parts.Coordination.TransactionGate.Lost!.RepairAsync());
        using TestClient client = await broker.ConnectAsync();

        Assert.Equal(ErrorCode.None, await new TransactionClient(client) { ProducerId = remains.ProducerId }.EndAsync(4, commits: true));
        await Eventually.True(() => LogOf(broker).LastStableOffset == 2);
        Assert.Equal(ErrorCode.None, await ReadAsync(broker, 0));
    }

    [Fact]
    public async Task A_transaction_that_a_damaged_coordinator_has_lost_is_only_aborted()
    {
        Remains remains = await KillAsync(Flushing, commits: false);
        remains.DamageEnd(States);

        await using MemoryBroker broker = await remains.StartAsync(Flushing);

        await UntilAbortedAsync(broker);
        Assert.Equal(ErrorCode.None, await ReadAsync(broker, 0));
    }

    [Fact]
    public async Task A_marker_that_was_not_flushed_may_be_torn_by_a_power_failure()
    {
        Remains remains = await KillAsync([OneCoordinator], commits: true);
        remains.DamageEnd(Records);

        await using MemoryBroker broker = await remains.StartAsync(Flushing);

        await UntilAbortedAsync(broker);
        Assert.Equal(ErrorCode.None, await ReadAsync(broker, 0));
    }

    private static PartitionLog LogOf(MemoryBroker broker) => broker.Parts.Partitions.All.Single(each => each.TopicPartition == new TopicPartition(Orders, 0)).Log;

    private static Task UntilAbortedAsync(MemoryBroker broker) =>
        Eventually.True(() => LogOf(broker).LastStableOffset == 2, broker.Time, TimeSpan.FromMilliseconds(100));

    private static async Task<ErrorCode> ReadAsync(MemoryBroker broker, long offset)
    {
        using TestClient client = await broker.ConnectAsync();
        var request = new FetchRequest
        {
            IsolationLevel = 1,
            Topics = [new() { Topic = Orders, Partitions = [new() { FetchOffset = offset, PartitionMaxBytes = 1_000 }] }],
        };
        return (await client.AskAsync<FetchRequest, FetchResponse>(request, 12)).Responses[0].Partitions[0].ErrorCode;
    }

    /// <summary>The files of a running broker, whose only transaction has one record.</summary>
    private static async Task<Remains> KillAsync(string[] settings, bool commits)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(settings);
        using TestClient client = await broker.ConnectAsync();
        await Eventually.True(() => LastRun.Read(broker.Storage, "/data")?.Flushed.Contains(Orders) == (settings == Flushing), broker.Time, TimeSpan.FromMilliseconds(10));
        var producer = new TransactionClient(client);
        Assert.Equal(ErrorCode.None, await producer.InitAsync());
        Assert.Equal([ErrorCode.None], await producer.AddAsync(3, (Orders, 0)));
        Assert.Equal(ErrorCode.None, await producer.ProduceAsync(11, 0, "a"));
        if (commits)
        {
            // The repeated request waits for the completion.
            Assert.Equal(ErrorCode.None, await producer.EndAsync(4, commits: true));
            Assert.Equal(ErrorCode.None, await producer.EndAsync(4, commits: true));
        }

        return new Remains(broker.Time, broker.Storage.Copy(), producer.ProducerId);
    }

    private sealed record Remains(FakeTimeProvider Time, MemoryStorage Storage, long ProducerId)
    {
        public void DamageEnd(string path)
        {
            byte[] bytes = Storage.ReadAllBytes(path)!;
            bytes[^2] ^= 1;
            Storage.WriteAllBytes(path, bytes, flush: false);
        }

        public Task<MemoryBroker> StartAsync(string[] settings) => MemoryBroker.StartAsync(Time, Storage, settings);
    }
}
