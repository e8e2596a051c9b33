// Like HostMachine, this class is the replacement for the banned APIs.
#pragma warning disable RS0030

using Compat.Text;

namespace Compat.Platform.Files;

/// <summary>Files that settings name, such as key stores. They belong to the user, often on a read-only volume, and are only read.</summary>
public class SettingFiles
{
    private const int MostBytes = 16 * 1024 * 1024;

    /// <summary>Whether <see cref="Write"/> flushes. Only a file that is useless after this process ends can do without.</summary>
    public bool IsDurable { get; init; } = true;

    /// <summary>Creates and flushes directories.</summary>
    internal IStorage Storage { get; init; } = new FileSystemStorage();

    /// <summary>The content of a file.</summary>
    /// <exception cref="IOException">It cannot be read; the message is one line for the user.</exception>
    public virtual byte[] Read(string path) => Read(path, path, () => File.OpenRead(path), MostBytes);

    /// <summary>The content of a file or pipe.</summary>
    /// <param name="name">The file's name in the error message.</param>
    /// <param name="path">Its path.</param>
    /// <param name="open">Opens it.</param>
    /// <param name="mostBytes">The size limit.</param>
    /// <exception cref="IOException">It cannot be read; the message is one line for the user.</exception>
    public static byte[] Read(string name, string path, Func<Stream> open, int mostBytes)
    {
        try
        {
            using Stream file = open();
            using MemoryStream content = new();
            byte[] part = new byte[4096];
            while (content.Length <= mostBytes && file.Read(part) is > 0 and var length)
            {
                content.Write(part, 0, length);
            }

            return content.Length <= mostBytes ? content.ToArray() : throw new IOException($"it has more than {mostBytes} bytes so it cannot be a configuration file");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            string reason = Directory.Exists(path) ? "it is a directory and not a file"
                : e is FileNotFoundException or DirectoryNotFoundException ? "there is no such file"
                : e is UnauthorizedAccessException ? "this process may not read it"
                : e.Message;
            throw new IOException($"{name}: {reason}", e);
        }
    }

    /// <summary>The text of a file, by the rules of <see cref="SavedText"/>.</summary>
    /// <exception cref="IOException">It cannot be read; the message is one line for the user.</exception>
    public string ReadText(string path) => SavedText.Decode(Read(path), path);

    /// <summary>The text of a properties file, which may also be Latin-1.</summary>
    /// <exception cref="IOException">It cannot be read; the message is one line for the user.</exception>
    public string ReadPropertiesText(string path) => SavedText.DecodeProperties(Read(path), path);

    /// <summary>Whether there is a file.</summary>
    public virtual bool Exists(string path) => File.Exists(path);

    /// <summary>Writes or replaces a file.</summary>
    /// <param name="path">The file's path.</param>
    /// <param name="content">The new content.</param>
    /// <param name="isSecret">Whether only its owner may read it.</param>
    /// <exception cref="IOException">It cannot be written, or a flush failed.</exception>
    public virtual void Write(string path, ReadOnlySpan<byte> content, bool isSecret)
    {
        string temporary = $"{path}.tmp";
        File.Delete(temporary);
        using (FileStream file = new(temporary, OptionsOf(FileMode.CreateNew, isSecret)))
        {
            file.Write(content);
            if (IsDurable)
            {
                FileSystemStorage.Flush(file.SafeFileHandle, path);
            }
        }

        File.Move(temporary, path, overwrite: true);
        if (IsDurable)
        {
            Storage.FlushName(path);
        }
    }

    /// <summary>Takes an exclusive lock on a file, and creates its directory if necessary; null if another process holds the lock.</summary>
    /// <exception cref="IOException">The directory cannot be created.</exception>
    public virtual IDisposable? TryLock(string path)
    {
        Storage.CreateDirectoryDurably(Path.GetDirectoryName(path)!);
        try
        {
            return new FileStream(path, OptionsOf(FileMode.OpenOrCreate, isSecret: true));
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static FileStreamOptions OptionsOf(FileMode mode, bool isSecret)
    {
        FileStreamOptions options = new() { Mode = mode, Access = FileAccess.Write, Share = FileShare.None, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | (isSecret ? UnixFileMode.None : UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        }

        return options;
    }

    /// <summary>
    /// A value that changes when the file does. Symbolic links are resolved, because Kubernetes renews a secret by redirecting an
    /// intermediate link and leaves the file's own link unchanged.
    /// </summary>
    public virtual long LastWriteTicksOf(string path)
    {
        try
        {
            FileInfo file = new(path);
            return (file.LinkTarget is null ? file : file.ResolveLinkTarget(returnFinalTarget: true)!).LastWriteTimeUtc.Ticks;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }
}
