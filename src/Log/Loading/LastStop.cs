namespace Compat.Log.Loading;

/// <summary>How the process that last had a log has ended.</summary>
public enum LastStop
{
    /// <summary>It did not close the log, or nothing tells.</summary>
    Crash,

    /// <summary>It closed the log without a flush, so the recovery point still applies.</summary>
    Unflushed,

    /// <summary>It closed the log and flushed all of it.</summary>
    Flushed,
}
