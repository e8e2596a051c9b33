namespace Compat.Platform.Background;

/// <summary>What follows after the exception of background work is logged.</summary>
public enum OnFailure
{
    /// <summary>The work starts again after a backoff.</summary>
    Retry,

    /// <summary>The node stops, because it cannot serve correctly without the work.</summary>
    StopNode,

    /// <summary>Nothing. This is only for work that a client or a timeout repeats, or that the node does not depend on.</summary>
    Continue,
}
