namespace Compat.Log.Segments;

/// <summary>The result of a search in a segment: adjacent batches, or the damage that the search has met first.</summary>
/// <param name="Position">Where the first batch or the damage begins.</param>
/// <param name="FirstSize">The size of the first batch.</param>
/// <param name="End">The position up to which the batches may be served.</param>
/// <param name="Damage">The damage; null if batches were found.</param>
internal readonly record struct FoundBatches(int Position, int FirstSize, int End, DamagedRange? Damage = null)
{
    /// <summary>The result for a damaged range.</summary>
    public static FoundBatches Of(DamagedRange damage) => new(damage.Position, FirstSize: 0, damage.Position, damage);
}
