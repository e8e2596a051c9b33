namespace Compat.Log.Segments;

/// <summary>A boundary between two batches of a segment, with what the batch before it says about the next one.</summary>
/// <param name="Position">Where the next batch begins.</param>
/// <param name="NextOffset">The lowest base offset that it may have.</param>
/// <param name="LeaderEpoch">The epoch of the batch before it; null if that is unknown.</param>
internal readonly record struct BatchPlace(int Position, long NextOffset, int? LeaderEpoch = null);
