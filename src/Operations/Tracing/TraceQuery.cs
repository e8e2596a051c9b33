using Compat.Operations.Pulling;
using Compat.Schemas.Serdes;

namespace Compat.Operations.Tracing;

/// <summary>Where a trace starts, and how far it searches. It needs a start, a search or an id.</summary>
internal sealed record TraceQuery
{
    /// <summary>The record whose way is wanted.</summary>
    public RecordPlace? Start { get; init; }

    /// <summary>The records whose ways are wanted, if it is a search. Its <see cref="Selection.Since"/> applies to every trace.</summary>
    public Selection Selection { get; init; } = new();

    /// <summary>Trace ids, correlation ids or whole values of <c>traceparent</c>.</summary>
    public List<byte[]> Ids { get; init; } = [];

    /// <summary>Selects the topics. That of <see cref="Start"/> is always searched.</summary>
    public Func<string, bool> IsSearched { get; init; } = _ => true;

    public TailLimits Limits { get; init; } = TailLimits.OfTrace;

    /// <summary>The registry; null leaves its formats undecoded.</summary>
    public ISchemaLookup? Schemas { get; init; }
}

/// <summary>The result of one search.</summary>
/// <param name="Hops">The hops that no earlier search has found, in order of time.</param>
/// <param name="Topics">The number of topics that were to be searched.</param>
/// <param name="Records">The number of records that were searched.</param>
/// <param name="Gaps">What may be missing.</param>
internal sealed record TraceResult(List<Hop> Hops, int Topics, long Records, SearchGaps Gaps);
