namespace Compat.Platform.Files;

/// <summary>Counts the bytes of the files of one <see cref="MemoryStorage"/> against its limit.</summary>
internal sealed class MemorySpace(IMemoryLimit? limit)
{
    private long _usedBytes;

    public IMemoryLimit? Limit => limit;

    public long UsedBytes => Interlocked.Read(ref _usedBytes);

    /// <summary>Counts a change of a file's length, regardless of the limit.</summary>
    public void Add(long bytes) => Interlocked.Add(ref _usedBytes, bytes);

    /// <summary>Counts a file's growth, if the limit permits it.</summary>
    /// <exception cref="StorageFullException">The limit is reached.</exception>
    public void Take(string path, long growth)
    {
        if (growth <= 0)
        {
            return;
        }

        long used = Interlocked.Add(ref _usedBytes, growth);
        try
        {
            limit?.Demand(path, growth, used);
        }
        catch
        {
            Add(-growth);
            throw;
        }
    }
}
