// A state is the user's file and not part of a data directory, and IStorage has no permissions.
#pragma warning disable RS0030

namespace Compat.Log.States;

/// <summary>A file under a temporary name that only its owner may read. Disposing it deletes it, unless it is complete.</summary>
public sealed class PendingFile : IDisposable
{
    private readonly string _path;
    private readonly string _temporary;
    private readonly FileStream _file;

    /// <summary>Creates the file in the directory of <paramref name="path"/>.</summary>
    /// <exception cref="IOException">It cannot be created; the message is one line for the user.</exception>
    public PendingFile(string path)
    {
        _path = Path.GetFullPath(path);
        string directory = Path.GetDirectoryName(_path) ?? _path;
        _temporary = Path.Combine(directory, $".compat-{Path.GetRandomFileName()}.tmp");
        FileStreamOptions options = new() { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Share = FileShare.Delete, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        try
        {
            _file = Directory.Exists(_path) ? throw new IOException($"{_path} is a directory. Name a file.") : new FileStream(_temporary, options);
        }
        catch (Exception e) when (e is DirectoryNotFoundException or UnauthorizedAccessException)
        {
            throw new IOException(e is DirectoryNotFoundException ? $"The directory {directory} does not exist." : $"This user may not create files in {directory}.", e);
        }
    }

    /// <summary>The content. It has no buffer.</summary>
    public Stream Stream => _file;

    /// <summary>Flushes the file and gives it its name, which replaces an earlier file. Returns its length.</summary>
    public long Complete()
    {
        long length = _file.Length;
        _file.Flush(flushToDisk: true);
        _file.Dispose();
        File.Move(_temporary, _path, overwrite: true);
        return length;
    }

    /// <summary>Removes the temporary name now, so that even a kill leaves nothing. The stream stays usable.</summary>
    internal void Unlink() => File.Delete(_temporary);

    /// <inheritdoc/>
    public void Dispose()
    {
        _file.Dispose();
        if (File.Exists(_temporary))
        {
            Unlink();
        }
    }
}
