using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Transactions;

public class TransactionsToolTests
{
    private const string Topic = MemoryBroker.Topic;

    [Fact]
    public async Task Transactions_are_listed_and_described()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        TransactionsTool tool = ToolFor(client, broker);
        var done = new TransactionClient(client, "tools-done");
        await done.InitAsync();
        await done.ProduceAsync(12, 0, "a");
        await done.EndAsync(5, commits: true);
        await Eventually.True(async () => (await tool.DescribeAsync("tools-done")).TransactionState == "CompleteCommit");
        var open = new TransactionClient(client, "tools-open");
        await open.InitAsync();
        await open.ProduceAsync(12, 0, "b");
        await open.ProduceAsync(12, 1, "b");
        await new TransactionClient(client, "other").InitAsync();

        Assert.Equal((ErrorCode.None, "tools-done tools-open"), await tool.ListAsync(new() { TransactionalIdPattern = "tools-.*" }));
        Assert.Equal((ErrorCode.None, "tools-open"), await tool.ListAsync(new() { StateFilters = ["Ongoing"] }));
        Assert.Equal((ErrorCode.None, "other"), await tool.ListAsync(new() { TransactionalIdPattern = ".*", DurationFilter = 3_600_000 }));
        Assert.Equal((ErrorCode.None, "tools-done"), await tool.ListAsync(new() { ProducerIdFilters = [done.ProducerId] }));
        Assert.Equal((ErrorCode.InvalidRegularExpression, ""), await tool.ListAsync(new() { TransactionalIdPattern = "(" }));

        DescribeTransactionsResponse.TransactionStateData described = await tool.DescribeAsync("tools-open");
        Assert.Equal(("Ongoing", open.ProducerId, 0), (described.TransactionState, described.ProducerId, described.ProducerEpoch));
        Assert.Equal([0, 1], Assert.Single(described.Topics).Partitions.Order());
        Assert.Empty((await tool.DescribeAsync("tools-done")).Topics);
        Assert.Equal(ErrorCode.TransactionalIdNotFound, (await tool.DescribeAsync("tools-none")).ErrorCode);

        List<DescribeProducersResponse.ProducerState> producers = Assert.Single(await tool.DescribeProducersAsync(Topic, 0)).ActiveProducers;
        Assert.Equal([(1, -1, -1), (0, 0, 2)], producers.OrderBy(each => each.ProducerId).Select(each => (each.ProducerEpoch, each.LastSequence, each.CurrentTxnStartOffset)));

        Assert.Equal(ErrorCode.None, await tool.ForceTerminateAsync("tools-open"));
        described = await tool.DescribeAsync("tools-open");
        Assert.Equal(("Empty", 30_000, 2), (described.TransactionState, described.TransactionTimeoutMs, described.ProducerEpoch));
    }

    [Fact]
    public async Task A_hanging_transaction_is_found_and_aborted()
    {
        // It takes a broker that does not ask the coordinator.
        await using MemoryBroker broker = await MemoryBroker.StartAsync("transaction.partition.verification.enable=false");
        using TestClient client = await broker.ConnectAsync();
        TransactionsTool tool = ToolFor(client, broker);
        var hanging = new TransactionClient(client, "hanging");
        await hanging.InitAsync();
        Assert.Equal(ErrorCode.None, await hanging.ProduceAsync(11, 1, "a"));
        var open = new TransactionClient(client, "open");
        await open.InitAsync(timeoutMs: 900_000);
        await open.AddAsync(3, (Topic, 1));
        Assert.Equal(ErrorCode.None, await open.ProduceAsync(11, 1, "b"));

        Assert.Empty(await tool.FindHangingAsync(Topic));
        Assert.Equal([(1, 0)], await tool.FindHangingAsync(Topic, maxTimeoutMs: -1));
        Assert.Equal(ErrorCode.None, await tool.AbortAsync(Topic, 1, 0));
        Assert.Null(await tool.AbortAsync(Topic, 1, 0));
        Assert.Empty(await tool.FindHangingAsync(Topic, maxTimeoutMs: -1));
        Assert.True(broker.Parts.Partitions.TryGet(Topic, 1, out Partition? partition));
        Assert.Equal(1, partition.Log.LastStableOffset);

        // Its coordinator did not hear of it, and goes on.
        Assert.Equal([ErrorCode.None], await hanging.AddAsync(3, (Topic, 1)));
        Assert.Equal(ErrorCode.None, await hanging.ProduceAsync(11, 1, "c"));
        Assert.Equal(ErrorCode.None, await hanging.EndAsync(4, commits: true));
        Assert.Equal(ErrorCode.None, await open.EndAsync(4, commits: true));
        await Eventually.True(() => partition.Log.LastStableOffset == partition.Log.LogEndOffset);
    }

    private static TransactionsTool ToolFor(TestClient client, MemoryBroker broker) => new(client, () => broker.Time.GetUtcNow().ToUnixTimeMilliseconds());
}
