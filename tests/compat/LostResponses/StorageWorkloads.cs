using Compat.Client.Producing;
using Compat.Cluster.Tests.Histories.Transactions;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>Workloads of a consumer whose log has been compacted or replaced.</summary>
internal static class StorageWorkloads
{
    private static readonly TimeSpan SegmentAge = TimeSpan.FromHours(1);

    private static readonly Dictionary<string, string> Compactable = new()
    {
        ["segment.ms"] = $"{(long)SegmentAge.TotalMilliseconds}",
        ["min.cleanable.dirty.ratio"] = "0",
    };

    /// <summary>The consumer finds only an empty batch, and records follow later.</summary>
    public static Workload EmptyBatchAtEnd { get; } =
        new("empty-batch-at-end", Role.Member, run => PassEmptyBatchAsync(run, isAtEnd: true)) { TopicSettings = Compactable };

    /// <summary>The consumer starts in a segment that has only an empty batch, and the next segment has records.</summary>
    public static Workload EmptyBatchBeforeRecords { get; } =
        new("empty-batch-before-records", Role.Member, run => PassEmptyBatchAsync(run, isAtEnd: false)) { TopicSettings = Compactable };

    /// <summary>The new topic has records at the consumer's old position, so only the leader epoch or the topic id shows the change.</summary>
    public static Workload RecreatedTopic { get; } = new("recreated-topic", Role.Member, ReadRecreatedTopicAsync);

    private static async Task PassEmptyBatchAsync(CellRun run, bool isAtEnd)
    {
        // The transaction starts the second segment. While it is open, the first segment is all that a consumer may read.
        await run.Records.WriteFillersAsync(2 * SegmentAge);
        await using Producer producer = run.Records.CreateProducer(run.Name);
        ObservedTransaction transaction = run.Records.Begin();
        string[] values = await run.Records.WriteRoundAsync(producer, transaction);
        await run.Cluster.StartCompactionAsync(run.Name);
        await CellRun.UntilAsync(run.Records.AreEmptiedAsync, "compaction leaves an empty batch");

        CellGroup group = new(run);
        if (isAtEnd)
        {
            await group.JoinSubjectAsync();
            await run.CompleteFaultAsync();
        }

        transaction.Committing();
        await producer.CommitAsync();
        transaction.Committed();
        if (!isAtEnd)
        {
            await CellRun.UntilAsync(run.Records.AreDecidedAsync, "the transaction ends");
            await group.JoinSubjectAsync();
        }

        await group.UntilReadAsync(values);
        await group.ProcessRoundAsync(run.Subject);
    }

    private static async Task ReadRecreatedTopicAsync(CellRun run)
    {
        CellGroup group = new(run);
        await run.Records.WriteFillersAsync();
        await group.JoinSubjectAsync();
        await CellRun.UntilAsync(() => run.Consumed.Count() == TableCluster.Partitions, "the member reads the former topic");

        run.Injector.SetOffline(true);
        await run.RecreateTopicAsync();
        string[] values = await run.Records.WriteRoundAsync();
        run.Injector.Enter(Stage.Running);
        run.Injector.SetOffline(false);
        await group.UntilReadAsync(values);
        await group.ProcessRoundAsync(run.Subject);
    }
}
