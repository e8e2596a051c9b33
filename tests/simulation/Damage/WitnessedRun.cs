using Compat.Log.Cleaning;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Simulation.Choosing;
using Compat.Simulation.Damage.Witnesses;
using Compat.Simulation.Mishaps;
using Compat.Simulation.Nodes;
using Compat.Simulation.PowerCuts;
using Compat.Wire;

namespace Compat.Simulation.Damage;

/// <summary>A run with a damaged disk, in which clients check every answer.</summary>
internal abstract class WitnessedRun : MishapRun
{
    protected static readonly TopicPartition Payments = new(Application.Replicated, 0);

    /// <summary>It begins within a batch, so only the checkpoint knows its start offset.</summary>
    protected static readonly TopicPartition Trimmed = new(Application.Replicated, 1);

    private const int TrimmedRecords = 9;
    private const int DeletedRecords = 4;

    private static readonly Choice Where = new("harm-topic", 60, TopicName.ConsumerOffsets, TopicName.TransactionState, TopicName.ShareGroupState, TopicName.Schemas);

    // Every question to a coordinator then concerns the damaged log.
    private static readonly string[] OnePartitionEach =
        ["offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1", "transaction.state.log.num.partitions=1"];

    private readonly ShareWitness _shares;

    protected WitnessedRun(Plan plan, params string[] settings)
        : base(plan, [.. OnePartitionEach, .. settings])
    {
        Records = new RecordWitness(Context, Payments, Written) { HasTransactions = true };
        TrimmedLog = new RecordWitness(Context, Trimmed, []);
        _shares = new ShareWitness(Context, Records);
        Witnesses = [Records, TrimmedLog, _shares, new OffsetWitness(Context, Payments), new EpochWitness(Context), new SchemaWitness(Context)];
    }

    protected RecordWitness Records { get; }

    protected RecordWitness TrimmedLog { get; }

    protected Witness[] Witnesses { get; }

    protected static Partition? ReplicaOf(SimulatedBroker broker, TopicPartition partition) =>
        broker.Ready is { } ready && ready.Parts.Partitions.TryGet(partition, out Partition? replica) ? replica : null;

    protected Vandal Provoke(SimulatedBroker victim)
    {
        victim.IsProvoked = exception => exception is LogCleaningException or IOException;
        return new Vandal(victim, Random, Story);
    }

    /// <summary>Gives every topic some records, and <see cref="Payments"/> a segment for each round.</summary>
    /// <param name="afterRound">Gets the number of each round but the last.</param>
    protected async Task FillAsync(Func<int, Task> afterRound)
    {
        const int Rounds = 4;

        // A record without another replica has no protection.
        await CompleteAsync(Application.DeleteTopicAsync(Application.Unreplicated), "the unreplicated topic was deleted");
        await CompleteAsync(TrimmedLog.WriteAsync(TrimmedRecords), $"{Trimmed} was written");
        await CompleteAsync(TrimmedLog.DeleteBeforeAsync(DeletedRecords), "records were deleted");
        await CompleteAsync(Records.WriteAsync(1 + Random.Next(3)), $"{Payments} was written");
        await CompleteAsync(_shares.InitializeAsync(), "the share group had a start offset");
        for (int round = 1; round <= Rounds; round++)
        {
            await CompleteAsync(Task.WhenAll(Witnesses.Select(witness => witness.ChangeAsync())), "each client had made a change");
            await UntilAsync(IsInSync, "all replicas were in sync");
            if (round < Rounds)
            {
                Context.Brokers.ForEach(broker => ReplicaOf(broker, Payments)!.Log.Roll());
                await afterRound(round);
            }
        }

        await CompleteAsync(_shares.AskAllAsync(), "the share group was described");
        await PassAsync(Random.Next(2_000));
        Array.ForEach([Records, TrimmedLog], witness => witness.Remember(ReplicaOf(Broker, witness.Partition)!.Log));
    }

    protected TopicPartition ChoosePartition(Harm harm) => harm switch
    {
        Harm.StartOffset => Trimmed,
        Harm.MissingSegment or Harm.MissingTransactionIndex => Payments,
        _ => new TopicPartition(Context.Choices.Pick(Where) ?? Payments.Topic, 0),
    };

    /// <summary>The clients ask and make changes while a part of the script runs.</summary>
    protected async Task WitnessAsync(TopicPartition damaged, Func<Task> script)
    {
        using var stopping = new CancellationTokenSource();
        Task[] clients = [.. Witnesses.SelectMany(witness => witness.Start(isEager: witness.Topic == damaged.Topic, stopping.Token))];
        Array.ForEach(clients, Watch);
        await script();
        stopping.Cancel();
        await CompleteAsync(Task.WhenAll(clients), "the clients had their responses");
    }

    protected async Task AskAllAsync()
    {
        foreach (Witness witness in Witnesses)
        {
            await CompleteAsync(witness.AskAllAsync(), $"each question about {witness.Topic} had an answer");
        }
    }
}
