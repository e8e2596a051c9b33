namespace Compat.Simulation.Damage;

/// <summary>The state of the nodes when one is damaged.</summary>
internal enum Moment
{
    Stopped,
    AllStopped,

    /// <summary>The others stop first, so the damaged replica is the only one in sync.</summary>
    StoppedLast,
    Running,

    /// <summary>The active controller runs, and a stopped node has yet to fetch the damaged segment of its metadata log.</summary>
    UnfetchedSegment,

    /// <summary>The same with a snapshot.</summary>
    UnfetchedSnapshot,
}
