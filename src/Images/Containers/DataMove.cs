using Compat.Log;
using Compat.Platform.Files;

namespace Compat.Images.Containers;

/// <summary>Moves a data directory to another volume. The source stays whole until the target has a whole, flushed copy.</summary>
/// <param name="storage">The file system of both directories.</param>
/// <param name="source">The directory with the data.</param>
/// <param name="target">The directory that gets it, which need not exist.</param>
internal sealed class DataMove(IStorage storage, string source, string target)
{
    private const string LockName = ".lock";
    private const string ControlSocketName = ".control";
    private const string LostAndFound = "lost+found";

    // The target may be a mount point, so it cannot be renamed into place. The name of a folder in it tells how far the copy has come.
    private const string PartialName = ".partial-copy";
    private const string WholeName = ".whole-copy";

    private readonly string _partial = Path.Combine(target, PartialName);
    private readonly string _whole = Path.Combine(target, WholeName);

    /// <summary>Copies one file with its mode and modification time, and flushes it.</summary>
    public Action<string, string> CopyFile { get; init; } = ContainerSystem.CopyFile;

    /// <summary>Completes a move that ended after its copy was whole. The source stays, because it may have changed since.</summary>
    public void Resume()
    {
        if (!storage.DirectoryExists(_whole))
        {
            return;
        }

        using IDisposable held = Lock(target);
        Publish();
    }

    /// <summary>Moves the data. Returns false and moves nothing if the target has data.</summary>
    /// <exception cref="IOException">The move has failed. The source or the target has all data.</exception>
    public bool TryMove()
    {
        if (IsTargetOccupied())
        {
            return false;
        }

        List<IDisposable> locks = [];
        try
        {
            foreach (string directory in LogDirectoriesIn(source))
            {
                locks.Add(Lock(directory));
            }

            // The copy must survive a power failure after the source is deleted, and so must the directories above it.
            storage.CreateDirectoryDurably(target);
            locks.Add(Lock(target));

            // Another container may have filled the target before the lock was taken.
            if (IsTargetOccupied())
            {
                return false;
            }

            Copy();
            Publish();
            EmptySource();
            return true;
        }
        finally
        {
            locks.ForEach(held => held.Dispose());
        }
    }

    private IDisposable Lock(string directory) =>
        storage.TryLock(Path.Combine(directory, LockName)) ?? throw new IOException($"Another broker uses {directory}");

    private IEnumerable<StorageEntry> ContentOf(string directory) =>
        storage.List(directory).Where(entry => entry.Name is not (LockName or ControlSocketName or LostAndFound or PartialName));

    // With --brokers, each broker has a subdirectory.
    private IEnumerable<string> LogDirectoriesIn(string directory) => ContentOf(directory)
        .Where(entry => entry.IsDirectory)
        .Select(entry => Path.Combine(directory, entry.Name))
        .Append(directory)
        .Where(path => storage.FileExists(Path.Combine(path, MetaProperties.FileName)));

    // Other files, such as .gitkeep, are no obstacle.
    private bool IsTargetOccupied()
    {
        if (!storage.DirectoryExists(target))
        {
            return false;
        }

        HashSet<string> names = [.. ContentOf(source).Select(entry => entry.Name)];
        return LogDirectoriesIn(target).Any() || ContentOf(target).Any(entry => names.Contains(entry.Name));
    }

    private void Copy()
    {
        DeletePartialCopy();
        try
        {
            CopyTree(source, _partial);
            storage.Rename(_partial, _whole);
            storage.FlushDirectory(target);
        }
        finally
        {
            DeletePartialCopy();
        }
    }

    private void DeletePartialCopy()
    {
        if (storage.DirectoryExists(_partial))
        {
            storage.DeleteDirectory(_partial);
        }
    }

    private void CopyTree(string from, string to)
    {
        storage.CreateDirectory(to);
        foreach (StorageEntry entry in ContentOf(from))
        {
            string original = Path.Combine(from, entry.Name);
            string copy = Path.Combine(to, entry.Name);

            // The copy runs as root, and must not hand the broker's user a file that a link points to.
            if (ContainerSystem.IsLink(original))
            {
                ContainerSystem.CopyLink(original, copy);
            }
            else if (entry.IsDirectory)
            {
                CopyTree(original, copy);
            }
            else
            {
                CopyFile(original, copy);
            }
        }

        storage.FlushDirectory(to);
    }

    private void Publish()
    {
        foreach (StorageEntry entry in storage.List(_whole))
        {
            storage.Rename(Path.Combine(_whole, entry.Name), Path.Combine(target, entry.Name));
        }

        storage.FlushDirectory(target);
        storage.DeleteDirectory(_whole);
    }

    private void EmptySource()
    {
        foreach (StorageEntry entry in storage.List(source).Where(entry => entry.Name != LostAndFound))
        {
            string path = Path.Combine(source, entry.Name);
            if (entry.IsDirectory)
            {
                storage.DeleteDirectory(path);
            }
            else
            {
                storage.DeleteFile(path);
            }
        }
    }
}
