using System.Text;

namespace Compat.Platform.Files;

/// <summary>Whole small files: checkpoints, properties, snapshots.</summary>
public static class StorageText
{
    /// <summary>The size limit for reading a whole file. The broker writes no larger one.</summary>
    public const int MaxWholeFileBytes = 1 << 28;

    /// <summary>Ends the name of a file that is still being written.</summary>
    public const string TemporarySuffix = ".tmp";

    /// <summary>All bytes of a file, or null when it does not exist.</summary>
    /// <exception cref="IOException">The file is larger than <see cref="MaxWholeFileBytes"/> or cannot be read.</exception>
    public static byte[]? ReadAllBytes(this IStorage storage, string path)
    {
        using IStorageFile? file = storage.OpenIfExists(path);
        if (file is null)
        {
            return null;
        }

        long length = file.Length;
        if (length > MaxWholeFileBytes)
        {
            throw new IOException($"{path} has {length} bytes, more than the {MaxWholeFileBytes} that such a file may have.");
        }

        byte[] bytes = new byte[length];
        int read = file.Read(bytes, 0);
        return read == bytes.Length ? bytes : bytes[..read];
    }

    /// <summary>The UTF-8 text of a file, or null when it does not exist.</summary>
    public static string? ReadAllText(this IStorage storage, string path)
    {
        byte[]? bytes = storage.ReadAllBytes(path);
        return bytes is null ? null : Encoding.UTF8.GetString(bytes);
    }

    /// <summary>Writes a file in place. Use it for files that are written once, or that a power loss may destroy.</summary>
    public static void WriteAllBytes(this IStorage storage, string path, ReadOnlySpan<byte> bytes, bool flush)
    {
        using IStorageFile file = storage.Open(path, StorageOpenMode.Truncate);
        file.Write(bytes, 0);
        if (flush)
        {
            file.Flush();
        }
    }

    /// <summary>
    /// Replaces a file atomically, by writing a <c>.tmp</c> file next to it and renaming that. With <paramref name="flush"/>, the
    /// replacement is also atomic across a power loss.
    /// </summary>
    public static void ReplaceAllBytes(this IStorage storage, string path, ReadOnlySpan<byte> bytes, bool flush)
    {
        storage.WriteReplacement(path, bytes, flush);
        storage.PutReplacementInPlace(path);
        if (flush)
        {
            storage.FlushDirectory(Path.GetDirectoryName(path)!);
        }
    }

    /// <summary>
    /// The first half of <see cref="ReplaceAllBytes"/>. A caller that flushes many files at once must do so before
    /// <see cref="PutReplacementInPlace"/>, because a power loss may keep the rename and lose the content.
    /// </summary>
    public static void WriteReplacement(this IStorage storage, string path, ReadOnlySpan<byte> bytes, bool flush) =>
        storage.WriteAllBytes(path + TemporarySuffix, bytes, flush);

    /// <summary>The second half: the replacement takes the file's place.</summary>
    public static void PutReplacementInPlace(this IStorage storage, string path) => storage.Rename(path + TemporarySuffix, path);

    /// <summary><see cref="ReplaceAllBytes"/> for UTF-8 text.</summary>
    public static void ReplaceAllText(this IStorage storage, string path, string text, bool flush) =>
        storage.ReplaceAllBytes(path, Encoding.UTF8.GetBytes(text), flush);

    /// <summary>Opens a file; null if it is missing, also if another thread has just deleted it.</summary>
    public static IStorageFile? OpenIfExists(this IStorage storage, string path)
    {
        try
        {
            return storage.Open(path, StorageOpenMode.Existing);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Overwrites a file with its own content, if there is one. After a failed flush, no later flush writes the file otherwise.</summary>
    public static void Rewrite(this IStorage storage, string path)
    {
        if (storage.FileExists(path) && storage.ReadAllBytes(path) is { Length: > 0 } bytes)
        {
            using IStorageFile file = storage.Open(path, StorageOpenMode.Existing);
            file.Write(bytes, 0);
        }
    }

    /// <summary>Makes a file durable, if there is one.</summary>
    public static void FlushFile(this IStorage storage, string path)
    {
        // Retention may delete a producer snapshot between the two calls.
        using IStorageFile? file = storage.FileExists(path) ? storage.OpenIfExists(path) : null;
        file?.Flush();
    }
}
