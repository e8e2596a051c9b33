namespace Compat.Schemas.Registry;

/// <summary>Records of <c>_schemas</c> that no replica can read.</summary>
/// <param name="FirstOffset">The offset of the first one.</param>
/// <param name="EndOffset">All of them were below this offset; null if nothing tells how many there were.</param>
/// <param name="IsCertain">False if they may be an incomplete write, which no client knows of.</param>
public readonly record struct LostRecords(long FirstOffset, long? EndOffset, bool IsCertain = true);
