namespace Compat.Tests;

/// <summary>The threads of a process on Linux.</summary>
internal static class ProcessThreads
{
    /// <summary>How many threads have the name.</summary>
    public static int Count(int process, string name) => Directory.GetDirectories($"/proc/{process}/task").Count(thread =>
    {
        try
        {
            return File.ReadAllText($"{thread}/comm").TrimEnd() == name;
        }
        catch (IOException)
        {
            // The thread has ended.
            return false;
        }
    });
}
