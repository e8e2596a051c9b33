namespace Compat.Log.Cleaning;

/// <summary>The memory of one cleaner thread.</summary>
/// <param name="DedupeBufferBytes">The maximum size of the key map.</param>
/// <param name="LoadFactor">The maximum load factor of the key map, 0 to 1.</param>
/// <param name="ReadBufferBytes">The size of one read. A larger batch is read on its own.</param>
/// <param name="WriteBufferBytes">The bytes collected before a write.</param>
internal sealed record CleanerLimits(long DedupeBufferBytes, double LoadFactor, int ReadBufferBytes, int WriteBufferBytes);
