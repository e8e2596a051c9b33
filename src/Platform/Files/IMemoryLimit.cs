namespace Compat.Platform.Files;

/// <summary>Decides when a <see cref="MemoryStorage"/> is full. Writers call it concurrently, and may hold locks.</summary>
public interface IMemoryLimit
{
    /// <summary>Returns if a file may grow.</summary>
    /// <param name="path">The path with which the file was opened.</param>
    /// <param name="growth">The additional bytes.</param>
    /// <param name="usedBytes">The length of all files of the storage, including the growth.</param>
    /// <exception cref="StorageFullException">The file may not grow.</exception>
    void Demand(string path, long growth, long usedBytes);

    /// <summary>Reports the length of a deleted file.</summary>
    void Release(long bytes)
    {
    }

    /// <summary>Reports that the process had no memory for a permitted write, and returns the exception for the writer.</summary>
    StorageFullException ReportOutOfMemory();
}
