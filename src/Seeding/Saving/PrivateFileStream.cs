using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Seeding.Saving;

/// <summary>Writes a file in a data directory that only its owner may read.</summary>
internal sealed class PrivateFileStream(IStorageFile file) : ForwardStream(isForWriting: true)
{
    private long _length;

    /// <summary>Writes and flushes the file. After an error, the caller deletes it.</summary>
    public static void WriteFile(IStorage storage, string path, Action<Stream> write)
    {
        // IStorage has no permissions.
        PendingFile.CreateEmpty(path);
        using IStorageFile target = storage.Open(path, StorageOpenMode.Existing);
        using var stream = new PrivateFileStream(target);
        write(stream);
        target.Flush();
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        file.Write(buffer, _length);
        _length += buffer.Length;
    }
}
