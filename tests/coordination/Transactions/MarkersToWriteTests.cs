using Compat.Coordination.Runtime;
using Compat.Coordination.Transactions;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Coordination.Tests.Transactions;

/// <summary>An image from before the coordinator's election may lack a topic of the transaction. That topic would never get its marker.</summary>
public class MarkersToWriteTests
{
    private static readonly Leadership Election = new(new Uuid(9, 9), Partition: 0, Epoch: 1);

    private readonly TestMetadata _metadata = new();
    private readonly TestMarkers _markers = new();

    [Fact]
    public async Task Markers_wait_for_the_image_with_the_election()
    {
        Task writing = WriteWithOlderImageAsync();
        Assert.Empty(_markers.Written);

        _metadata.Set(TopicName.TransactionState, Election.TopicId, 1, Election.Epoch);

        await writing;
        Assert.Single(_markers.Written);
    }

    [Fact]
    public async Task No_marker_is_written_if_that_image_never_arrives()
    {
        Task writing = WriteWithOlderImageAsync();

        _metadata.End();

        await Assert.ThrowsAsync<OperationCanceledException>(() => writing);
        Assert.Empty(_markers.Written);
    }

    private Task WriteWithOlderImageAsync()
    {
        _metadata.Set(TopicName.TransactionState, Election.TopicId, 1, Election.Epoch - 1);
        var state = new TransactionState
        {
            ProducerId = 7,
            ProducerEpoch = 0,
            TimeoutMs = 1000,
            LastUpdateMs = 0,
            Status = TransactionStatus.PrepareCommit,
            Partitions = TransactionState.NoPartitions.Add(new TopicPartition("orders", 0)),
        };

        // Only the completion uses the shard.
        var entry = new TransactionEntry(shard: null!, "t", state);
        return new MarkersToWrite(shard: null!, entry, Election, _markers, _metadata.Loader).RunAsync(CancellationToken.None);
    }
}
