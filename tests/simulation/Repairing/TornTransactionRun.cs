using Compat.Replication.Metadata;
using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Simulation.Clients.Transactions;
using Compat.Simulation.Nodes;
using Compat.Simulation.PowerCuts;
using Compat.Wire;

namespace Compat.Simulation.Repairing;

/// <summary>
/// One machine loses an abort marker, or the coordinator's records of an open transaction. The producer survives, and continues before or
/// after the background repair. Consumers must read exactly the transactions whose commit succeeded, and the producer must recover.
/// </summary>
internal sealed class TornTransactionRun(Plan plan)
    : ScriptedRun(plan, [.. BrokerAcls.Settings, "transaction.state.log.replication.factor=1", "transaction.state.log.min.isr=1"])
{
    private const int TransactionTimeoutMs = 600_000;
    private const int MarkersMs = 300;
    private const int BackgroundRepairMs = 12_000;

    private static readonly TopicPartition Debits = new(Application.Unreplicated, 0);
    private static readonly TopicPartition Credits = new(Application.Unreplicated, 1);

    private readonly List<long> _open = [];
    private static readonly Choice NewProtocol = new("torn-new-protocol", 35);

    private readonly List<long> _committed = [];

    private enum Loss
    {
        AbortMarker,
        AddedPartition,
        WholeTransaction,
    }

    protected override async Task RunScriptAsync()
    {
        await StartAsync();
        await CompleteAsync(new Application(Context).CreateTopicsAsync(isReplicatedFlushed: false), "the topics were created");
        foreach (Loss loss in Enum.GetValues<Loss>())
        {
            await RunCaseAsync(loss, delayMs: 0);
            await RunCaseAsync(loss, BackgroundRepairMs);
        }
    }

    private async Task RunCaseAsync(Loss loss, int delayMs)
    {
        string id = $"{loss}-{delayMs}";
        var application = new Application(Context);
        await CompleteAsync(BrokerAcls.DenyAsync(application.Client, Context.Brokers, AclResourceType.TransactionalId, id), "the id was hidden");
        Task<TransactionalProducer> begun = BeginAsync(application, id, loss);
        await CompleteAsync(begun, $"{id} had begun");
        Task<int?> coordinator = new CoordinatorClient(application.Client, id, type: 1).FindAsync();
        await CompleteAsync(coordinator, "the coordinator was found");

        int? victim = loss == Loss.AbortMarker ? application.Client.LeaderOf(Debits.Topic, Debits.Partition) : await coordinator;
        string lostTopic = loss == Loss.AbortMarker ? Debits.Topic : TopicName.TransactionState;
        SimulatedBroker broker = Context.Brokers.Single(each => each.Id == victim);
        broker.WriteBack(path => !path.Contains(lostTopic, StringComparison.Ordinal));
        broker.LosePower();
        broker.Start();
        await PassAsync(delayMs);
        await CompleteAsync(ContinueAsync(await begun, loss), $"{id} had recovered");
        await CompleteAsync(CheckRecordsAsync(application, id), $"the records of {id} were read");
    }

    private async Task<TransactionalProducer> BeginAsync(Application application, string id, Loss loss)
    {
        TransactionalProducer producer = await application.InitAsync(id, isNewProtocol: Context.Choices.Has(NewProtocol), TransactionTimeoutMs);
        Application.Check(await CommitAsync(producer, Debits, Credits));
        await application.Client.PauseAsync(MarkersMs, MarkersMs);
        WriteBack();
        Application.Check(await WriteAsync(producer, Debits));
        if (loss != Loss.WholeTransaction)
        {
            WriteBack();
        }

        Application.Check(loss == Loss.AbortMarker ? await EndAsync(producer, isCommit: false) : await WriteAsync(producer, Credits));
        await application.Client.PauseAsync(MarkersMs, MarkersMs);
        return producer;
    }

    private async Task ContinueAsync(TransactionalProducer producer, Loss loss)
    {
        bool writesFirst = loss == Loss.AbortMarker || Random.Next(2) == 0;
        ErrorCode error = await CommitAsync(producer, writesFirst ? [Debits] : []);
        if (error != ErrorCode.None)
        {
            Require(error is not (ErrorCode.ProducerFenced or ErrorCode.InvalidProducerEpoch), "the surviving producer was fenced");
            Application.Check(await EndAsync(producer, isCommit: false));
            Application.Check(await producer.InitAsync(isSameProcess: true));
            Application.Check(await CommitAsync(producer, Debits, Credits));
        }
    }

    private async Task CheckRecordsAsync(Application application, string id)
    {
        List<ConsumedRecord> visible = [.. await application.ReadAsync(Debits), .. await application.ReadAsync(Credits)];
        Require(
            visible.Select(record => record.Value).Order().SequenceEqual(_committed),
            $"after {id}, {_committed.Count} records were committed, and {visible.Count} are visible");
    }

    private async Task<ErrorCode> CommitAsync(TransactionalProducer producer, params TopicPartition[] partitions)
    {
        foreach (TopicPartition partition in partitions)
        {
            if (await WriteAsync(producer, partition) is not ErrorCode.None and var error)
            {
                return error;
            }
        }

        return await EndAsync(producer, isCommit: true);
    }

    private Task<ErrorCode> WriteAsync(TransactionalProducer producer, TopicPartition partition)
    {
        _open.Add(Context.NextValue());
        return producer.WriteAsync(partition.Topic, partition.Partition, [PartitionReader.Encode(_open[^1])], TimeSpan.FromMinutes(1));
    }

    private async Task<ErrorCode> EndAsync(TransactionalProducer producer, bool isCommit)
    {
        (ErrorCode error, _) = await producer.EndAsync(isCommit);
        if (isCommit && error == ErrorCode.None)
        {
            _committed.AddRange(_open);
        }

        _open.Clear();
        return error;
    }

    private void WriteBack()
    {
        foreach (SimulatedBroker broker in Context.Brokers)
        {
            broker.WriteBack(_ => true);
        }
    }
}
