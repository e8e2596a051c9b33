using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Simulation.Clients.Transactions;
using Compat.Simulation.Nodes;
using Compat.Simulation.PowerCuts;
using Compat.Wire;

namespace Compat.Simulation.Mishaps;

/// <summary>One rare accident or mistake that the documents describe, followed by a check of what they promise.</summary>
internal abstract class MishapRun(Plan plan, params string[] settings) : ScriptedRun(plan, settings)
{
    protected const int TransactionTimeoutMs = 600_000;

    protected static readonly TopicPartition Events = new(Application.Unreplicated, 0);

    protected SimulatedBroker Broker => Context.Brokers[0];

    protected BrokerFiles Files => new(Broker);

    protected Application Application => field ??= new Application(Context);

    protected Admin Admin => new(Application);

    /// <summary>The values that a read_committed consumer must get from the partition of the mishap.</summary>
    protected List<long> Written { get; } = [];

    protected sealed override async Task RunScriptAsync()
    {
        await StartAsync();
        await CompleteAsync(Application.CreateTopicsAsync(isReplicatedFlushed: true), "the topics were created");
        await RunMishapAsync();
    }

    protected abstract Task RunMishapAsync();

    /// <summary>The seed's value of a choice; its first value if it is off.</summary>
    protected T Pick<T>(Choice choice)
        where T : struct, Enum => Enum.Parse<T>(Context.Choices.Pick(choice) ?? choice.Values[0]);

    protected async Task<T> ResultAsync<T>(Task<T> requests, string what)
    {
        await CompleteAsync(requests, what);
        return await requests;
    }

    /// <summary>Writes batches of one record each.</summary>
    protected async Task WriteAsync(TopicPartition partition, int batches)
    {
        for (int count = 0; count < batches; count++)
        {
            Written.Add(Context.NextValue());
            await CompleteAsync(Application.ProduceAsync(partition, [PartitionReader.Encode(Written[^1])]), $"{partition} was written");
        }
    }

    protected Task<TransactionalProducer> InitAsync(bool isNewProtocol) =>
        ResultAsync(new Application(Context).InitAsync("writer", isNewProtocol, TransactionTimeoutMs), "the producer had begun");

    protected async Task<long> WriteInTransactionAsync(TransactionalProducer producer, TopicPartition partition)
    {
        long value = Context.NextValue();
        Task<ErrorCode> write = producer.WriteAsync(partition.Topic, partition.Partition, [PartitionReader.Encode(value)], TimeSpan.FromMinutes(1));
        Application.Check(await ResultAsync(write, "the transaction had written"));
        return value;
    }

    protected async Task EndAsync(TransactionalProducer producer, bool isCommit) =>
        Application.Check((await ResultAsync(producer.EndAsync(isCommit), "the transaction had ended")).Error);

    protected async Task CheckRecordsAsync(TopicPartition partition)
    {
        List<ConsumedRecord> read = await ResultAsync(Application.ReadAsync(partition), $"{partition} was read");

        // The writer has no sequence numbers, so its retry after an election can repeat a record.
        IEnumerable<ConsumedRecord> once = read.Where((record, index) => Context.Brokers.Count == 1 || index == 0 || read[index - 1].Value != record.Value);
        Require(once.Select(record => record.Value).SequenceEqual(Written), $"the {read.Count} records of {partition} are not the {Written.Count} that were written");
    }

    protected async Task CheckOffsetAsync(string group, TopicPartition partition, long expected)
    {
        long offset = await ResultAsync(Application.FetchOffsetAsync(group, partition), "the offset was fetched");
        Require(offset == expected, $"{group} has offset {offset} in {partition} instead of {expected}");
    }

    protected Task StopAsync(SimulatedBroker broker)
    {
        broker.Stop();
        return UntilAsync(() => !broker.IsRunning, "the broker had stopped");
    }

    protected bool IsInSync() => Context.Brokers.TrueForAll(broker => broker.Ready is not null) && Context.Brokers.SelectMany(broker => broker.Ready!.Parts.Partitions.All)
        .All(partition => partition.LeaderId >= 0 && partition.InSyncReplicas.Length == partition.Registration.Replicas.Length);

    protected int CountLines(string text) => Story.Lines.Count(line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>Waits for a log line, which is all that tells an operator of most mishaps.</summary>
    protected async Task UntilLoggedAsync(string text)
    {
        const int StepMs = 250;
        const int PatienceMs = 40_000;
        for (int waitedMs = 0; CountLines(text) == 0; waitedMs += StepMs)
        {
            Require(waitedMs < PatienceMs, $"no broker has logged '{text}'");
            await PassAsync(StepMs);
        }
    }
}
