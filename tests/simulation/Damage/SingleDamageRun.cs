using Compat.Replication.Metadata;
using Compat.Simulation.Choosing;
using Compat.Simulation.Damage.Witnesses;
using Compat.Wire;

namespace Compat.Simulation.Damage;

/// <summary>The only broker is damaged. It may lose what <see cref="Exemptions"/> allows, and every other answer must stay the same.</summary>
internal sealed class SingleDamageRun(Plan plan) : WitnessedRun(plan)
{
    private static readonly Choice WhileRunning = new("harm-running", 10);

    private bool _mayLackTopics;

    protected override async Task DamageAndCheckAsync()
    {
        Uuid[] topicIds = [.. Ledgers.Select(TopicIdOf)];
        bool isRunning = !IsReturn && Context.Choices.Has(WhileRunning);
        await (isRunning ? RestAsync() : EndAsync([Victim], areAll: true));
        var vandal = new Vandal(Context, Victim, Random) { IsSpared = path => isRunning && Exemptions.IsInUse(Context, Victim, path, startedMs: 0) };
        Injury injury = Damage(vandal, onRestored: AllowReturn);
        AllowLoss(injury);
        var repairs = new RepairCount(Context);
        Watch(repairs.Failure);
        await StartAsync();
        await ResumeAsync(topicIds);
        await AskEagerlyAsync();
        await LetTombstonesExpireAsync();
        await RestAsync();
        await AskAllAsync();

        // What the first process has done about the damage must outlast it.
        topicIds = [.. Ledgers.Select(TopicIdOf)];
        await RestartVictimAsync();
        await ResumeAsync(topicIds);
        await LetTombstonesExpireAsync();
        await RestAsync();
        await AskAllAsync();
    }

    private void AllowLoss(Injury injury)
    {
        if (injury.Harm == Harm.NodeReturn)
        {
            AllowReturn();
            return;
        }

        if (injury.Partition is not { } partition || Exemptions.OfOnlyReplica(injury, Backup, partition) is not { } loss)
        {
            return;
        }

        if (partition == DiskCopy.Metadata || partition.Topic == TopicName.TransactionState)
        {
            Array.ForEach(Ledgers, ledger => ledger.Allow(Exemptions.OfLostDecision(injury, ledger.Partition)));
        }

        if (partition == DiskCopy.Metadata)
        {
            _mayLackTopics = true;
            Clients.Dismiss(_ => true);
            return;
        }

        Array.Find(Ledgers, ledger => ledger.Partition == partition)?.Allow(loss);

        // A group moves back if the records that it has committed are lost.
        foreach (Witness witness in Clients.All.Where(witness => witness.Topic == partition.Topic || (witness is OffsetWitness && partition == Payments)))
        {
            witness.IsLossAllowed = true;
        }

        // A coordinator cannot know of records whose end it has lost without a trace. A share group has records in three topics.
        bool hasShareGroup = partition == Payments || partition.Topic == TopicName.ConsumerOffsets;
        Clients.Dismiss(witness => loss.IsReturn && witness is not RecordWitness && (witness.Topic == partition.Topic || (witness is ShareWitness && hasShareGroup)));
    }

    private void AllowReturn()
    {
        _mayLackTopics = true;
        Clients.Dismiss(_ => true);
        Array.ForEach(Ledgers, ledger => ledger.Allow(new Loss { Since = Backup.TakenAt }));
    }

    // A topic is lost with the metadata that has created it.
    private async Task ResumeAsync(Uuid[] topicIds)
    {
        if (_mayLackTopics)
        {
            _mayLackTopics = false;
            foreach ((Ledger ledger, _) in Ledgers.Zip(topicIds).Where(pair => TopicIdOf(pair.First) != pair.Second))
            {
                ledger.Allow(new Loss { Since = TimeSpan.Zero });
            }

            await CreateTopicsAsync();
        }

        Clients.Start();
    }

    private Uuid TopicIdOf(Ledger ledger) => Victim.Ready!.Parts.Image.Topics.TryGet(ledger.Partition.Topic, out TopicImage? topic) ? topic.Id : Uuid.Zero;
}
