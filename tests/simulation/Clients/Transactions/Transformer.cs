using Compat.Simulation.Choosing;

namespace Compat.Simulation.Clients.Transactions;

/// <summary>
/// A copy of an application that makes one result of each payment: it reads, writes, and commits its offsets with what it has written. It has a partition
/// for itself, or shares them with the other copies as a member of their group.
/// </summary>
internal sealed class Transformer(SimulationContext context, TransformedWork work, int number) : TransactionalId(context, "transformer", number)
{
    /// <summary>How many copies there are.</summary>
    public const int Copies = SimulationContext.PaymentPartitions;

    private static readonly Choice InGroup = new("transformers-in-group", 50);

    private readonly byte _partition = (byte)number;

    protected override bool IsOver => work.IsOver;

    protected override Task WorkAsync(TransactionalProcess process) =>
        new TransformerProcess(Context, work, process, isInGroup: Context.Choices.Has(InGroup), _partition).RunAsync();
}
