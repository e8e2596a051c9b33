using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Simulation.Invariants;
using Compat.Simulation.Producers;
using Compat.Simulation.Trimming;
using Compat.Simulation.Unclean;
using Compat.Simulation.Voters;

namespace Compat.Simulation;

/// <summary>The optional parts of a run with random faults.</summary>
internal static class Parts
{
    private static readonly Choice Trimmed = new("trimmed", 85);
    private static readonly Choice Recreated = new("recreated", 50);
    private static readonly Choice Moves = new("moves", 20);

    public static IEnumerable<IPart> Choose(SimulationContext context, CommittedRecordsNeverChange committed)
    {
        Choices choices = context.Choices;
        if (choices.Has(Trimmed))
        {
            context.Trimmed = new TrimmedTopic(context, committed);
            yield return context.Trimmed;
        }

        if (choices.Has(Recreated))
        {
            yield return new RecreatedTopic(context);
        }

        if (context.Plan.HasSecondDisk && choices.Has(Moves))
        {
            yield return new DiskMoves(context);
        }

        if (FlushChanges.IsChosen(context.Plan))
        {
            yield return new FlushChanges(context);
        }

        if (VoterChanges.IsChosen(context.Plan))
        {
            context.Voters = new VoterChanges(context);
            yield return context.Voters;
        }

        if (UncleanTopic.IsChosen(context.Plan))
        {
            context.Unclean = new UncleanTopic(context);
            yield return context.Unclean;
        }

        if (RestingProducer.IsChosen(context.Plan))
        {
            yield return new RestingProducer(context);
        }

        yield return new ProducerStatesAgree(context);
        yield return new LogAudit(context, committed);
    }
}
