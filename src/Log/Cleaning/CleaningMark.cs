namespace Compat.Log.Cleaning;

/// <summary>The state of a log after one compaction. Other replicas confirm it when they have compacted up to its offset.</summary>
/// <param name="Offset">The offset below which the log was compacted.</param>
/// <param name="HorizonMs">
/// The latest delete horizon of the tombstones and markers that remained, ms since 1970. A marker below the offset can get a later
/// horizon, once later records have replaced those of its transaction. The other replicas may still have that transaction's records.
/// </param>
internal readonly record struct CleaningMark(long Offset, long HorizonMs)
{
    /// <summary>Covers no tombstone or marker.</summary>
    public static CleaningMark None => new(0, long.MinValue);

    /// <summary>Covers every tombstone and marker.</summary>
    public static CleaningMark All => new(long.MaxValue, long.MaxValue);

    /// <summary>Whether the log had this tombstone or marker, with this horizon, after that compaction.</summary>
    public bool Covers(long offset, long horizonMs) => offset < Offset && horizonMs <= HorizonMs;
}
