using System.Globalization;

namespace Compat.Log.Damage;

/// <summary>Offsets whose records a replay lacks. After a lost end of the log, later records have taken these offsets.</summary>
/// <param name="From">The first offset.</param>
/// <param name="To">No lost record had this offset or a higher one; <see cref="UnknownEnd"/> if nothing tells.</param>
/// <param name="IsCertain">False for an invalid end after a crash. An incomplete write looks the same, and was never acknowledged.</param>
public readonly record struct LostOffsets(long From, long To, bool IsCertain = true)
{
    /// <summary>The <see cref="To"/> of a loss whose size is unknown.</summary>
    public const long UnknownEnd = long.MaxValue;

    /// <summary><see cref="To"/>, or null if it is unknown.</summary>
    public long? KnownTo => To == UnknownEnd ? null : To;

    /// <summary>The offsets as a phrase for messages.</summary>
    public override string ToString() => To == UnknownEnd || !IsCertain
        ? string.Create(CultureInfo.InvariantCulture, $"offsets from {From} on")
        : string.Create(CultureInfo.InvariantCulture, $"offsets {From} to {To - 1}");
}
