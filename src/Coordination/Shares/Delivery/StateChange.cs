namespace Compat.Coordination.Shares.Delivery;

/// <summary>A state change, which may still be waiting for its write.</summary>
public sealed class StateChange
{
    private readonly List<DeliveredBatch> _batches = [];

    /// <summary>The batches to log.</summary>
    public IReadOnlyList<DeliveredBatch> Batches => _batches;

    /// <summary>The affected spans.</summary>
    internal List<RecordSpan> Spans { get; } = [];

    internal void Add(RecordSpan span, DeliveryState state)
    {
        Spans.Add(span);
        new DeliveredBatch(span.FirstOffset, span.LastOffset, state, span.DeliveryCount).AppendTo(_batches);
    }
}
