namespace Compat.Log;

/// <summary>The reasons why consumers of any group cannot read a batch. Several may apply, and the lowest bit is reported first.</summary>
[Flags]
public enum RecordStates
{
    /// <summary>Every consumer can read it.</summary>
    None = 0,

    /// <summary>It is a control batch, which clients never pass to their application.</summary>
    Marker = 1,

    /// <summary>Its transaction was aborted.</summary>
    Aborted = 2,

    /// <summary>It is at or above the high watermark.</summary>
    NotReplicated = 4,

    /// <summary>Its own transaction is open.</summary>
    InOpenTransaction = 8,

    /// <summary>An earlier transaction holds the last stable offset below it.</summary>
    BehindOpenTransaction = 16,

    /// <summary>Its <c>delivery.delay.ms</c> has not passed.</summary>
    NotDue = 32,

    /// <summary>An earlier batch is not due.</summary>
    BehindNotDue = 64,
}
