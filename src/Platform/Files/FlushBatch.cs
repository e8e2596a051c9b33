namespace Compat.Platform.Files;

/// <summary>
/// Makes many files and directories durable with one flush of the device's cache. Nothing is durable before <see cref="Complete"/>
/// returns, and a power loss before that may keep any part. Several threads may add at once. Members throw <see cref="IOException"/>
/// when the device fails.
/// </summary>
/// <param name="storage">The storage of the files.</param>
/// <param name="root">The directory that contains everything in the batch, on one volume. Its own entries become durable too.</param>
public sealed class FlushBatch(IStorage storage, string root)
{
    private volatile bool _hasWrites;

    /// <summary>Adds what has been written to an open file. The file may be closed afterwards.</summary>
    public void Add(IStorageFile file)
    {
        _hasWrites = true;
        file.WriteBack();
    }

    /// <summary>Adds the content of a file, if it exists.</summary>
    public void AddFile(string path)
    {
        using IStorageFile? file = storage.OpenIfExists(path);
        if (file is not null)
        {
            Add(file);
        }
    }

    /// <summary>Adds the entries of a directory. Call it after adding the directory's files.</summary>
    public void AddDirectory(string path)
    {
        _hasWrites = true;
        storage.WriteBackDirectory(path);
    }

    /// <summary>Returns when everything added is durable. No addition may run meanwhile. The batch can then be used again.</summary>
    public void Complete()
    {
        if (_hasWrites)
        {
            storage.FlushDevice(root);
            _hasWrites = false;
        }
    }
}
