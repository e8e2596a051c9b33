// A state is the user's file and not part of a data directory, and IStorage has no permissions.
#pragma warning disable RS0030

using Microsoft.Win32.SafeHandles;

namespace Compat.Platform.Files;

/// <summary>
/// A file that only its owner may read, and that gets its name when it is complete. Until then it has no name, so that even a kill leaves
/// nothing. Where the file system cannot do that, it has a temporary name, which disposing deletes.
/// </summary>
public sealed class PendingFile : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _path;
    private readonly string _temporary;
    private readonly FileStream _file;
    private readonly SafeFileHandle? _nameless;

    /// <summary>Creates the file in the directory of <paramref name="path"/>.</summary>
    /// <exception cref="IOException">It cannot be created; the message is one line for the user.</exception>
    public PendingFile(string path)
    {
        _path = Path.GetFullPath(path);
        if (Directory.Exists(_path))
        {
            throw new IOException($"{_path} is a directory. Name a file.");
        }

        string directory = Path.GetDirectoryName(_path) ?? _path;
        _temporary = Path.Combine(directory, $".compat-{Path.GetRandomFileName()}.tmp");
        _nameless = NamelessFile.TryCreate(directory, OwnerOnly);
        _file = _nameless is null ? Create(_temporary) : new FileStream(_nameless, FileAccess.ReadWrite, bufferSize: 0);
    }

    /// <summary>The content. It has no buffer.</summary>
    public Stream Stream => _file;

    /// <summary>Flushes the directory.</summary>
    internal IStorage Storage { get; init; } = new FileSystemStorage();

    /// <summary>Creates an empty file that only its owner may read.</summary>
    /// <exception cref="IOException">It exists, or cannot be created.</exception>
    public static void CreateEmpty(string path) => Create(path).Dispose();

    /// <summary>Gives the file its name, which replaces an earlier file. Both then survive a power failure. Returns its length.</summary>
    /// <exception cref="IOException">It cannot be renamed, or a flush failed.</exception>
    public long Complete()
    {
        long length = _file.Length;
        FileSystemStorage.Flush(_file.SafeFileHandle, _path);
        if (_nameless is not null && !NamelessFile.TryLink(_nameless, _temporary))
        {
            using FileStream copy = Create(_temporary);
            _file.Position = 0;
            _file.CopyTo(copy);
            FileSystemStorage.Flush(copy.SafeFileHandle, _path);
        }

        _file.Dispose();
        File.Move(_temporary, _path, overwrite: true);
        Storage.FlushName(_path);
        return length;
    }

    /// <summary>Removes the temporary name now, so that even a kill leaves nothing. The stream stays usable.</summary>
    public void Unlink() => File.Delete(_temporary);

    /// <inheritdoc/>
    public void Dispose()
    {
        _file.Dispose();
        if (File.Exists(_temporary))
        {
            Unlink();
        }
    }

    private static FileStream Create(string path)
    {
        FileStreamOptions options =
            new() { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Share = FileShare.Delete, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = OwnerOnly;
        }

        try
        {
            return new FileStream(path, options);
        }
        catch (DirectoryNotFoundException e)
        {
            throw new IOException($"The directory {Path.GetDirectoryName(path)} does not exist.", e);
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException($"This user may not create files in {Path.GetDirectoryName(path)}.", e);
        }
    }
}
