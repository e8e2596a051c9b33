using System.Collections.Immutable;

namespace Compat.Replication.Controller;

/// <summary>What the controller knows of a partition that needs a leader, apart from the replicas' logs.</summary>
/// <param name="Replicas">The replicas, the preferred one first.</param>
/// <param name="Isr">The in-sync replicas.</param>
/// <param name="Eligible">The eligible leader replicas.</param>
/// <param name="LastLeader">The replica that led last, if that is known.</param>
/// <param name="Running">The replicas whose broker is active and whose directory is online.</param>
internal sealed record Vacancy(ImmutableArray<int> Replicas, ImmutableArray<int> Isr, ImmutableArray<int> Eligible, int? LastLeader, ImmutableArray<int> Running)
{
    /// <summary>Whether an in-sync or eligible replica is in a working directory, even if its broker is absent.</summary>
    public bool HasWholeReplica { get; init; }

    /// <summary>Whether the topic's settings or an operator prefer a loss of records to a wait.</summary>
    public bool AcceptsLoss { get; init; }

    /// <summary>Whether an eligible replica that has crashed leads only after a comparison with a second one.</summary>
    public bool NeedsComparison { get; init; }

    /// <summary>The brokers that have sent no heartbeat since an outage of the quorum. They may be dead, although they count as active.</summary>
    public IReadOnlyCollection<int> Unheard { get; init; } = [];

    /// <summary>The brokers that have registered and still recover their logs.</summary>
    public IReadOnlyCollection<int> Starting { get; init; } = [];

    /// <summary>The brokers that do not know the request for their logs.</summary>
    public IReadOnlyCollection<int> Unable { get; init; } = [];

    /// <summary>The eligible replicas that could lead now, in the order of the replicas.</summary>
    public IEnumerable<int> RunningEligible => Running.Where(replica => Isr.IsEmpty && Eligible.Contains(replica) && !Unheard.Contains(replica));
}
