namespace Compat.Log;

/// <summary>Adds up the records of logs. Transaction markers and records that compaction removed do not count; aborted records do.</summary>
/// <param name="mayRead">Asked before each step that reads a file. After false, offsets stand in for the unread records, and a later count continues there.</param>
public sealed class RecordCount(Func<bool> mayRead)
{
    /// <summary>The records so far.</summary>
    public long Records { get; set; }

    /// <summary>Whether a part of <see cref="Records"/> is a difference of offsets.</summary>
    public bool IsEstimate { get; set; }

    internal bool MayRead() => mayRead();
}
