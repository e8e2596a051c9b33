using Compat.Client.Admin;
using Compat.Clients.Tests.Drivers;
using Compat.Cluster.Tests.Histories.Transactions;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>Workloads of a transactional producer. A committed transaction must be stored once and whole, and any other must stay invisible.</summary>
internal static class TransactionWorkloads
{
    private const int ShortTimeoutMs = 15_000;

    /// <summary>One producer commits twice, aborts, and commits again. A late request arrives within the transaction after its own.</summary>
    public static Workload Transactions { get; } = new("transactions", Role.TransactionalProducer, TransactAsync);

    public static Workload TimedOutTransaction { get; } = new("timed-out-transaction", Role.TransactionalProducer, TimeOutAsync);

    public static Workload ReplacedProducer { get; } = new("replaced-producer", Role.TransactionalProducer, ReplaceAsync);

    private static async Task TransactAsync(CellRun run)
    {
        await RunOneAsync(run, commits: true, offset: 1);
        run.Injector.Enter(Stage.Running);
        await RunOneAsync(run, commits: true, offset: 2, completesFault: true);
        run.Injector.Enter(Stage.Abort);
        await RunOneAsync(run, commits: false, offset: 3);
        await ExpectOffsetAsync(run, 2);
        await RunOneAsync(run, commits: true, offset: 4, completesFault: true);
        await ExpectOffsetAsync(run, 4);
    }

    private static async Task TimeOutAsync(CellRun run)
    {
        await BeginAsync(run, run.Subject, ShortTimeoutMs);
        await CellRun.UntilAsync(run.Records.AreDecidedAsync, "the transaction times out");
        await ExpectRefusedCommitAsync(run);
        run.Injector.Enter(Stage.End);
        await run.RestartSubjectAsync();
        await RunOneAsync(run, commits: true, offset: 1, completesFault: true);
    }

    private static async Task ReplaceAsync(CellRun run)
    {
        await BeginAsync(run, run.Subject, CellTimeouts.LongTransactionMs);
        ClientProcess successor = await run.StartPeerAsync();
        ObservedTransaction transaction = await BeginAsync(run, successor, CellTimeouts.LongTransactionMs);
        await ExpectRefusedCommitAsync(run);
        run.Injector.Enter(Stage.End);
        await run.CompleteFaultAsync();
        transaction.Committing();
        await successor.EndAsync(commits: true);
        transaction.Committed();
    }

    private static Task RunOneAsync(CellRun run, bool commits, long offset, bool completesFault = false) => run.RepeatAfterFailureAsync(
        async () =>
        {
            ObservedTransaction transaction = await BeginAsync(run, run.Subject, CellTimeouts.LongTransactionMs);
            if (completesFault)
            {
                await run.CompleteFaultAsync();
            }

            if (!commits)
            {
                await run.Subject.EndAsync(commits: false, run.Name, run.Name, offset);
                return;
            }

            transaction.Committing();
            await run.Subject.EndAsync(commits: true, run.Name, run.Name, offset);
            transaction.Committed();
        },
        "a transaction");

    private static async Task<ObservedTransaction> BeginAsync(CellRun run, ClientProcess client, int timeoutMs)
    {
        ObservedTransaction transaction = run.Records.Begin();
        string[] values = [.. CellRecords.Round.Select(partition => run.Records.Add(transaction, partition))];
        await client.BeginAsync(run.Name, run.Name, values, timeoutMs, CellRecords.Round, keepsProducer: true);
        return transaction;
    }

    private static async Task ExpectRefusedCommitAsync(CellRun run)
    {
        if (await CellRun.ErrorOfAsync(run.Subject.EndAsync(commits: true), "the commit") is null)
        {
            run.Report("FalseCommit: the commit of an aborted transaction succeeded");
        }
    }

    private static Task ExpectOffsetAsync(CellRun run, long offset) => CellRun.UntilAsync(
        async () => (await run.Cluster.Admin.CommittedOffsetsAsync(run.Name)).Values.SequenceEqual([offset]),
        $"the group's offset is {offset}");
}
