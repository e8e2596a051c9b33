using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Simulation.Clients.Transactions;
using Compat.Simulation.Nodes;
using Compat.Wire;

namespace Compat.Simulation.PowerCuts;

/// <summary>
/// Each broker in turn hangs, is offline, and returns with lagging replicas, but no partition loses a record. Nothing may be repaired. The
/// transaction log has one replica, so that its coordinators are slow or offline too.
/// </summary>
internal sealed class FalseAlarmRun(Plan plan)
    : ScriptedRun(plan, "transaction.state.log.replication.factor=1", "transaction.state.log.min.isr=1")
{
    private const int TransactionTimeoutMs = 600_000;
    private const int OutageMs = 6_000;
    private const int Producers = 3;

    // Longer than the passes of the repair that precede its warning.
    private const int WarningMs = 30_000;

    private readonly Dictionary<(string Group, TopicPartition Partition), long> _commits = [];
    private readonly List<TransactionalProducer> _producers = [];

    protected override async Task RunScriptAsync()
    {
        await StartAsync();
        var application = new Application(Context);
        await CompleteAsync(PrepareAsync(application), "the transactions were open");
        await CheckWarningAsync(application);
        foreach (SimulatedBroker broker in Context.Brokers)
        {
            broker.WriteBack(path => !path.Contains(Application.Replicated, StringComparison.Ordinal));
            broker.LosePower();
            await PassAsync(OutageMs);
            await CompleteAsync(CheckOffsetsAsync(new Application(Context)), "offsets were read while partitions were offline");
            await StartAsync();
            await CompleteAsync(CheckOffsetsAsync(new Application(Context)), "offsets were read while replicas lagged");
            await UntilAsync(IsInSync, "the replicas had caught up");

            // The elections have just scheduled a check, which now meets a coordinator that does not answer.
            broker.Pause();
            await PassAsync(OutageMs);
            broker.Resume();
            await UntilAsync(IsInSync, "the paused broker had caught up");
        }

        await PassAsync(OutageMs);
        await CompleteAsync(FinishAsync(application), "the transactions were committed");
        Require(Story.Repairs == 0, "something was repaired without a loss");
    }

    // The first producer's transaction starts at offset 0 in every partition.
    private async Task CheckWarningAsync(Application application)
    {
        Task<int?> found = new CoordinatorClient(application.Client, "open-0", type: 1).FindAsync();
        await CompleteAsync(found, "the coordinator was found");
        int? coordinator = await found;
        Context.Brokers.Single(broker => broker.Id == coordinator).Kill();
        await ExpectWarningsAsync(OutageMs, expected: 0);
        await ExpectWarningsAsync(WarningMs, expected: 1);
        await ExpectWarningsAsync(WarningMs, expected: 1);
        await StartAsync();
        await UntilAsync(IsInSync, "the coordinator had caught up");

        async Task ExpectWarningsAsync(int afterMs, int expected)
        {
            const string Command = $"abort --topic {Application.Replicated} --partition 1 --start-offset 0";
            await PassAsync(afterMs);
            int warnings = Story.Lines.Count(line => line.EndsWith(Command, StringComparison.Ordinal));
            Require(warnings == expected, $"a transaction without a verdict caused {warnings} warnings instead of {expected}");
        }
    }

    private bool IsInSync() => Context.Brokers.SelectMany(broker => broker.Ready!.Parts.Partitions.All)
        .All(partition => partition.LeaderId >= 0 && partition.InSyncReplicas.Length == partition.Registration.Replicas.Length);

    private async Task PrepareAsync(Application application)
    {
        await application.CreateTopicsAsync(isReplicatedFlushed: false);
        for (int number = 0; number < Producers; number++)
        {
            TransactionalProducer producer = await application.InitAsync($"open-{number}", number % 2 == 0, TransactionTimeoutMs);
            _producers.Add(producer);
            foreach (TopicPartition partition in Application.Partitions)
            {
                Application.Check(await producer.WriteAsync(partition.Topic, partition.Partition, [PartitionReader.Encode(number)], TimeSpan.FromMinutes(1)));
                _commits[($"at-end-{number}", partition)] = Producers;
                _commits[($"beyond-{number}", partition)] = Producers + 1;
            }
        }

        foreach (((string group, TopicPartition partition), long offset) in _commits)
        {
            await application.CommitAsync(group, partition, offset);
        }
    }

    private Task CheckOffsetsAsync(Application application) => Task.WhenAll(_commits.Select(async commit =>
    {
        long offset = await application.FetchOffsetAsync(commit.Key.Group, commit.Key.Partition);
        Require(offset == commit.Value, $"{commit.Key} was moved from {commit.Value} to {offset}");
    }));

    private async Task FinishAsync(Application application)
    {
        foreach (TransactionalProducer producer in _producers)
        {
            Application.Check((await producer.EndAsync(isCommit: true)).Error);
        }

        foreach (TopicPartition partition in Application.Partitions)
        {
            Require((await application.ReadAsync(partition)).Count == Producers, $"a live transaction was aborted in {partition}");
        }

        await CheckOffsetsAsync(application);
    }
}
