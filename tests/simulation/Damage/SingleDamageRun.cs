using Compat.Replication.Metadata;
using Compat.Simulation.Choosing;
using Compat.Simulation.Damage.Witnesses;
using Compat.Wire;

namespace Compat.Simulation.Damage;

/// <summary>The only broker is damaged. It may lose what the damage covers, but serves no wrong record and gives out no id or epoch twice.</summary>
internal sealed class SingleDamageRun(Plan plan) : WitnessedRun(plan)
{
    private const int AskingMs = 2_000;

    private static readonly Choice Kind = new(
        "single-harm", 100, nameof(Harm.WrongChecksum), nameof(Harm.WrongChecksum), nameof(Harm.WrongChecksum), nameof(Harm.BrokenHeader),
        nameof(Harm.BrokenHeader), nameof(Harm.StartOffset), nameof(Harm.MissingTransactionIndex));

    protected override async Task RunMishapAsync()
    {
        Harm harm = Pick<Harm>(Kind);
        Vandal vandal = Provoke(Broker);
        await FillAsync(_ => Task.CompletedTask);
        TopicPartition damaged = ChoosePartition(harm);
        AllowLoss(harm, damaged);
        if (harm != Harm.MissingTransactionIndex)
        {
            await StopAsync(Broker);
        }

        vandal.Do(harm, damaged);
        await WitnessAsync(damaged, StartAndServeAsync);

        // What the first process has done about the damage must outlast it.
        await StopAsync(Broker);
        await WitnessAsync(damaged, StartAndServeAsync);
        await AskAllAsync();
        long[] expected = damaged == Payments ? vandal.CorruptOffsets : [];
        Require(
            Records.CorruptOffsets.SetEquals(expected),
            $"the offsets [{string.Join(", ", expected)}] are corrupt, and consumers get CORRUPT_MESSAGE at [{string.Join(", ", Records.CorruptOffsets.Order())}]");
    }

    private async Task StartAndServeAsync()
    {
        await StartAsync();
        await PassAsync(AskingMs);
    }

    private void AllowLoss(Harm harm, TopicPartition damaged)
    {
        TrimmedLog.MayDeletedReturn = harm == Harm.StartOffset;

        if (harm is not (Harm.WrongChecksum or Harm.BrokenHeader))
        {
            return;
        }

        // A producer whose epoch or last sequence number is lost has to start again.
        Records.HasTransactions = damaged != Payments && damaged.Topic != TopicName.TransactionState;
        foreach (Witness witness in Witnesses.Where(witness => witness != TrimmedLog))
        {
            witness.IsLossAllowed = witness.Topic == damaged.Topic;
        }
    }
}
