namespace Compat.Platform.Files;

/// <summary>
/// The file system operations that the log needs, so that a real, an in-memory and a faulty file system are interchangeable.
/// Paths use the platform's format, and relative ones start at the working directory. Members throw <see cref="IOException"/>
/// when the device fails and <see cref="StorageFullException"/> when it is full.
/// </summary>
public interface IStorage
{
    /// <summary>Whether the files share the process's memory with an application, so that deleted records must free it at once.</summary>
    bool IsProcessMemory { get; }

    /// <summary>Opens a file for positional reading and writing.</summary>
    /// <param name="path">The file.</param>
    /// <param name="mode">What to do when it exists or does not.</param>
    /// <param name="preallocationBytes">Bytes to reserve on the device for a file that is created; its length stays 0.</param>
    /// <exception cref="FileNotFoundException">The file is missing and <paramref name="mode"/> is <see cref="StorageOpenMode.Existing"/>.</exception>
    IStorageFile Open(string path, StorageOpenMode mode, long preallocationBytes = 0);

    /// <summary>True when a file (not a directory) is at the path.</summary>
    bool FileExists(string path);

    /// <summary>True when a directory is at the path.</summary>
    bool DirectoryExists(string path);

    /// <summary>Creates a directory and its parents; one that exists is left as it is.</summary>
    void CreateDirectory(string path);

    /// <summary>The entries of a directory in no particular order; none when it does not exist.</summary>
    IReadOnlyList<StorageEntry> List(string directory);

    /// <summary>The entries whose names start with a prefix. A real file system does not look up the lengths of the others.</summary>
    IReadOnlyList<StorageEntry> List(string directory, string prefix) => [.. List(directory).Where(entry => entry.Name.StartsWith(prefix, StringComparison.Ordinal))];

    /// <summary>The length of a listed file. A listing may have an outdated length for a file that is open or was open at a power loss.</summary>
    long CurrentLength(string path, long listedLength) => listedLength;

    /// <summary>Moves a file or directory within one file system, atomically; a file at the target is replaced.</summary>
    void Rename(string from, string to);

    /// <summary>
    /// Moves a directory aside for its deletion, although its files may be open. That is not atomic on every file system, so a start must
    /// ask <see cref="DirectoryRemoval.WasInterrupted"/>.
    /// </summary>
    /// <param name="from">The directory.</param>
    /// <param name="to">The target, which must not exist.</param>
    /// <param name="lastFile">The file that goes last, because it identifies the others.</param>
    void MoveAside(string from, string to, string lastFile) => DirectoryRemoval.MoveAside(this, from, to, lastFile, Rename);

    /// <summary>Deletes a file; false when there was none. Open handles keep reading it where the platform allows that.</summary>
    bool DeleteFile(string path);

    /// <summary>Deletes a directory and its content, if it exists. If an open file prevents that, the directory stays until a later call.</summary>
    void DeleteDirectory(string path);

    /// <summary>Makes created, renamed and deleted names of a directory durable.</summary>
    void FlushDirectory(string path);

    /// <summary>A directory flush for <see cref="FlushBatch"/>, which may take effect only at <see cref="FlushDevice"/>.</summary>
    void WriteBackDirectory(string path) => FlushDirectory(path);

    /// <summary>Flushes a directory even if it is unchanged. That also makes all earlier writebacks on its volume durable.</summary>
    void FlushDevice(string directory) => FlushDirectory(directory);

    /// <summary>Whether concurrent flushes of a directory's files are faster as writebacks that share one <see cref="FlushDevice"/> of its parent.</summary>
    bool SharesDeviceFlush(string directory);

    /// <summary>Whether a directory's file system is known to lose even flushed files in a power failure.</summary>
    bool IsVolatile(string directory);

    /// <summary>Whether a flush in a directory is known to be cheaper if the write has not changed the file's size.</summary>
    bool OverwritesFaster(string directory);

    /// <summary>When the file was last written, in ms since the epoch; 0 when it does not exist.</summary>
    long LastModifiedMs(string path);

    /// <summary>
    /// An identity that distinguishes the open file at a path from any replacement; null if there is no file. A storage without
    /// file identities returns the same value for all files.
    /// </summary>
    string? IdentityOf(string path) => FileExists(path) ? "" : null;

    /// <summary>Takes an exclusive lock on a file; null if another broker, in this process or another, holds it.</summary>
    IDisposable? TryLock(string path);

    /// <summary>The total and usable bytes of a directory's volume; -1 for an unknown value.</summary>
    StorageVolume Volume(string directory);
}
