using Compat.Brokers.Platform;
using Compat.Log.Storage;

namespace Compat.Server;

/// <summary>
/// The temporary directory of <c>--ephemeral</c>. It goes with its process, however that ends; after a kill the next process with the
/// argument removes it, which it knows to be abandoned by its lock.
/// </summary>
internal sealed class EphemeralDirectory : IDisposable
{
    private const string LockName = ".ephemeral";
    private const int MaxAttempts = 10;

    private readonly IStorage _storage;
    private IDisposable? _lock;

    private EphemeralDirectory(IStorage storage, string path, IDisposable held)
    {
        _storage = storage;
        Path = path;
        _lock = held;
        // An exception that nobody catches ends the process without unwinding, and so does a signal before the host listens for them.
        AppDomain.CurrentDomain.ProcessExit += OnEnd;
        AppDomain.CurrentDomain.UnhandledException += OnEnd;
    }

    /// <summary>Where it is.</summary>
    public string Path { get; }

    /// <summary>Makes one, and removes those that killed processes have left beside it.</summary>
    /// <param name="storage">The files of the machine.</param>
    /// <param name="newPath">Gives a path that nobody has.</param>
    /// <exception cref="IOException">There is no room for it.</exception>
    public static EphemeralDirectory Create(IStorage storage, Func<string> newPath)
    {
        while (true)
        {
            string path = newPath();
            RemoveAbandoned(storage, System.IO.Path.GetDirectoryName(path)!);
            storage.CreateDirectory(path);
            string lockPath = System.IO.Path.Combine(path, LockName);
            if (storage.TryLock(lockPath) is { } held)
            {
                if (storage.FileExists(lockPath))
                {
                    return new EphemeralDirectory(storage, path, held);
                }

                // Another process took it for abandoned in the moment before it was locked.
                held.Dispose();
            }
        }
    }

    /// <summary>The ephemeral directories of all processes and users.</summary>
    public static IEnumerable<string> FindAll(IStorage storage, string parent) => storage.List(parent, HostMachine.TemporaryPrefix)
        .Where(entry => entry.IsDirectory)
        .Select(entry => System.IO.Path.Combine(parent, entry.Name));

    /// <summary>Removes it with everything in it.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _lock, null) is { } held)
        {
            AppDomain.CurrentDomain.ProcessExit -= OnEnd;
            AppDomain.CurrentDomain.UnhandledException -= OnEnd;
            held.Dispose();
            Remove(_storage, Path);
        }
    }

    private static void RemoveAbandoned(IStorage storage, string parent)
    {
        foreach (string path in FindAll(storage, parent))
        {
            string lockPath = System.IO.Path.Combine(path, LockName);
            try
            {
                if (storage.FileExists(lockPath) && storage.TryLock(lockPath) is { } held)
                {
                    held.Dispose();
                    Remove(storage, path);
                }
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // Another user's, or another process removes it already.
            }
        }
    }

    // A thread that is still at work may put a file into a directory that is being emptied.
    private static void Remove(IStorage storage, string path)
    {
        for (int attempt = 1; attempt <= MaxAttempts && storage.DirectoryExists(path); attempt++)
        {
            try
            {
                storage.DeleteDirectory(path);
            }
            catch (IOException) when (attempt < MaxAttempts)
            {
                // Once more.
            }
        }
    }

    private void OnEnd(object? sender, EventArgs arguments)
    {
        try
        {
            Dispose();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The process ends; the next one finds what is left.
        }
    }
}
