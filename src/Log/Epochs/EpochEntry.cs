namespace Compat.Log.Epochs;

/// <summary>The start of a leader epoch in a log.</summary>
/// <param name="Epoch">The epoch.</param>
/// <param name="StartOffset">The first offset that a leader of this epoch may have written.</param>
public readonly record struct EpochEntry(int Epoch, long StartOffset);

/// <summary>The end of a leader epoch, as OffsetForLeaderEpoch returns it (KIP-101, KIP-279).</summary>
/// <param name="Epoch">The highest known epoch at or below the requested one; -1 if unknown.</param>
/// <param name="EndOffset">The first offset of the next epoch, or the log end offset; -1 when it is not known.</param>
public readonly record struct EpochEndOffset(int Epoch, long EndOffset)
{
    /// <summary>The result for an unknown epoch.</summary>
    public static readonly EpochEndOffset Unknown = new(-1, -1);
}
