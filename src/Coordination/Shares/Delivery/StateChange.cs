namespace Compat.Coordination.Shares.Delivery;

/// <summary>What has changed, or is to change once it is logged.</summary>
public sealed class StateChange
{
    private readonly List<DeliveredBatch> _batches = [];

    /// <summary>What is to be logged.</summary>
    public IReadOnlyList<DeliveredBatch> Batches => _batches;

    /// <summary>The spans that are to change.</summary>
    internal List<RecordSpan> Spans { get; } = [];

    internal void Add(RecordSpan span, DeliveryState state)
    {
        Spans.Add(span);
        new DeliveredBatch(span.FirstOffset, span.LastOffset, state, span.DeliveryCount).AppendTo(_batches);
    }
}
