namespace Compat.Log;

/// <summary>Adds up the records of logs. Transaction markers and records that compaction removed do not count; aborted records do.</summary>
/// <param name="mayRead">Called before each file read. After false, offsets approximate the unread records, and a later count resumes there.</param>
public sealed class RecordCount(Func<bool> mayRead)
{
    /// <summary>The records so far.</summary>
    public long Records { get; set; }

    /// <summary>Whether a part of <see cref="Records"/> is a difference of offsets.</summary>
    public bool IsEstimate { get; set; }

    internal bool MayRead() => mayRead();
}
