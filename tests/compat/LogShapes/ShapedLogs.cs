using Compat.Client.Producing;
using Compat.Clients.Tests.LostResponses;
using Compat.Wire.Records;

namespace Compat.Clients.Tests.LogShapes;

/// <summary>Three brokers with a compacted topic that has lived through restarts, changes of leader, transactions and DeleteRecords.</summary>
public sealed class ShapedLogs : IAsyncLifetime
{
    /// <summary>It starts at offset 0, and its leader has copied the compacted log.</summary>
    internal const int Whole = 0;

    /// <summary>It starts in a gap, and its leader has copied the compacted log.</summary>
    private const int StartsInGap = 1;

    /// <summary>It starts inside a batch, and its leader has seen every epoch.</summary>
    private const int StartsInBatch = 2;

    /// <summary>The key that is written in every epoch and deleted in the end.</summary>
    private const string Passing = "passing";

    public ShapedLogs() => Topic = new ShapedTopic(Cluster, "shapes");

    internal TableCluster Cluster { get; } = new(brokers: 3, isUnstable: false, cleanerBackoffMs: 100);

    internal ShapedTopic Topic { get; }

    /// <summary>Where a consumer stood after each batch before the compaction, with the leader epoch of that batch.</summary>
    internal List<(int Partition, long Offset, int Epoch)> Positions { get; } = [];

    public async ValueTask InitializeAsync()
    {
        await Cluster.ReadyAsync();
        await Topic.CreateAsync();
        await using Producer plain = Topic.CreateProducer();
        await WriteAcrossRestartsAsync(plain);
        await using Producer transactional = Topic.CreateProducer(transactionalId: "shapes");
        await WriteTransactionsAsync(transactional);
        await WriteAcrossElectionsAsync(plain);

        await Topic.DeleteBeforeAsync(StartsInGap, "after restart 1");
        await Topic.DeleteBeforeAsync(StartsInBatch, "second");
        await NotePositionsAsync();
        await Topic.CompactAsync(markers: 1);

        // Another replica may still ask a copy to close and compact its active segment. Each broker has this setting before it sees the copies.
        await Cluster.PauseCompactionAsync(Topic.Name);
        await Cluster.LeadWithNewCopyAsync(Topic.Name, Whole);
        await Cluster.LeadWithNewCopyAsync(Topic.Name, StartsInGap);

        // The isolation levels differ only where compaction has not removed the aborted records.
        await Topic.WriteDoomedAsync(transactional, "first");
        await Topic.EndAsync(transactional.AbortAsync());
        await Topic.WriteAsync(transactional, ("last", "last"));
        await Topic.EndAsync(transactional.CommitAsync());
    }

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();

    // The first batch loses its last record, and the compressed one loses its first.
    private async Task WriteAcrossRestartsAsync(Producer plain)
    {
        await Topic.WriteAsync(plain, ("first", "first"), ("second", "second"), (Passing, "ends a batch"));
        await using (Producer compressing = Topic.CreateProducer(codec: CompressionType.Gzip))
        {
            await Topic.WriteAsync(compressing, (Passing, "begins a batch"), ("compressed", "compressed"));
        }

        for (int restart = 1; restart <= 2; restart++)
        {
            await Cluster.RestartAsync(Topic.Name);
            await Topic.WriteAsync(plain, (Passing, $"after restart {restart}"));
        }
    }

    // A marker begins an epoch. Only the last transaction keeps its record and its marker.
    private async Task WriteTransactionsAsync(Producer transactional)
    {
        await Topic.WriteAsync(transactional, (Passing, "committed under the next leader"));
        await Cluster.MoveLeadersAsync(Topic.Name);
        await Topic.EndAsync(transactional.CommitAsync());
        await Topic.WriteDoomedAsync(transactional, "second");
        await Topic.EndAsync(transactional.AbortAsync());
        await Topic.WriteAsync(transactional, ("committed", "committed"));
        await Topic.EndAsync(transactional.CommitAsync());
    }

    // An idempotent producer's last batch stays as an empty one. One comes before records, and one ends the segment.
    private async Task WriteAcrossElectionsAsync(Producer plain)
    {
        await using Producer first = Topic.CreateProducer(isIdempotent: true);
        await using Producer second = Topic.CreateProducer(isIdempotent: true);
        await Topic.WriteAsync(first, (Passing, "of the first idempotent producer"));
        await Topic.WriteAsync(plain, ("between", "between"));
        await Topic.WriteAsync(second, (Passing, "of the second idempotent producer"));

        await Cluster.MoveLeadersAsync(Topic.Name);
        await Topic.WriteAsync(plain, (Passing, "after an election"));
        await Cluster.MoveLeadersAsync(Topic.Name);
        await Topic.WriteAsync(plain, (Passing, null));
    }

    private async Task NotePositionsAsync()
    {
        foreach (int partition in ShapedTopic.Partitions)
        {
            ServedLog log = await Topic.LogAsync(partition);
            Positions.AddRange((await log.ReadAsync()).Select(batch => (partition, batch.NextOffset, batch.PartitionLeaderEpoch)));
        }
    }
}
