using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Brokers.Transport;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Transactions;

/// <summary>The level of transaction.version changes while transactions are open, of clients of either protocol.</summary>
public class TransactionVersionTests
{
    private const sbyte SafeDowngrade = 2;

    public static TheoryData<short, short, bool> Changes()
    {
        var changes = new TheoryData<short, short, bool>();
        foreach ((short from, short to) in new (short, short)[] { (0, 1), (0, 2), (1, 2), (2, 1), (2, 0), (1, 0) })
        {
            changes.Add(from, to, false);
            changes.Add(from, to, true);
        }

        return changes;
    }

    [Theory]
    [MemberData(nameof(Changes))]
    public async Task An_open_transaction_goes_on_and_ends(short from, short to, bool isNewProtocol)
    {
        // The clock runs until the abort is written, and the connection must outlast that.
        await using MemoryBroker broker = await MemoryBroker.StartAsync(new ConnectionLimits { MaxIdle = null });
        using TestClient client = await broker.ConnectAsync();
        await SetLevelAsync(broker, from);
        var ended = new TransactionClient(client, "ended");
        var forgotten = new TransactionClient(client, "forgotten");
        foreach (TransactionClient producer in new[] { ended, forgotten })
        {
            Assert.Equal(ErrorCode.None, await producer.InitAsync());
            await WriteAsync(producer, 0, "a", isNewProtocol);
        }

        await SetLevelAsync(broker, to);
        await WriteAsync(ended, 0, "b", isNewProtocol);
        await WriteAsync(ended, 1, "b", isNewProtocol);
        Assert.Equal(ErrorCode.None, await ended.EndAsync(isNewProtocol ? (short)5 : (short)4, commits: true));
        await WriteAsync(ended, 1, "c", isNewProtocol);
        Assert.Equal(ErrorCode.None, await ended.EndAsync(isNewProtocol ? (short)5 : (short)4, commits: false));

        // Its producer is gone, and the coordinator aborts it by the new level.
        foreach (int index in new[] { 0, 1 })
        {
            Assert.True(broker.Parts.Partitions.TryGet(MemoryBroker.Topic, index, out Partition? partition));
            await Eventually.True(() => partition.Log.LastStableOffset == partition.Log.LogEndOffset, broker.Time, TimeSpan.FromMilliseconds(500));
        }

        Assert.Equal(["a", "b"], await ReadCommittedAsync(client, 0));
        Assert.Equal(["b"], await ReadCommittedAsync(client, 1));
    }

    private static async Task WriteAsync(TransactionClient producer, int partition, string value, bool isNewProtocol)
    {
        if (!isNewProtocol)
        {
            Assert.Equal([ErrorCode.None], await producer.AddAsync(3, (MemoryBroker.Topic, partition)));
        }

        Assert.Equal(ErrorCode.None, await producer.ProduceAsync(isNewProtocol ? (short)12 : (short)11, partition, value));
    }

    private static async Task SetLevelAsync(MemoryBroker broker, short level)
    {
        short current = broker.Parts.Image.Features.LevelOf(FeatureCatalog.TransactionVersion);
        if (current != level)
        {
            UpdateFeaturesRequest.FeatureUpdateKey update = new() { Feature = FeatureCatalog.TransactionVersion, MaxVersionLevel = level, UpgradeType = level < current ? SafeDowngrade : (sbyte)1 };
            Assert.Equal(ErrorCode.None, (await broker.Parts.Controller.HandleAsync(new UpdateFeaturesRequest { FeatureUpdates = [update] }, 1)).ErrorCode);
        }
    }

    /// <summary>The values that a consumer of committed records gets, which leaves out aborted ones itself.</summary>
    private static async Task<string[]> ReadCommittedAsync(TestClient client, int partition)
    {
        FetchResponse response = await client.AskAsync<FetchRequest, FetchResponse>(
            new()
            {
                MaxBytes = 1 << 20,
                IsolationLevel = 1,
                Topics = [new() { Topic = MemoryBroker.Topic, Partitions = [new() { Partition = partition, PartitionMaxBytes = 1 << 20 }] }],
            },
            4);
        return CommittedRecords.Of(response.Responses[0].Partitions[0]);
    }
}
