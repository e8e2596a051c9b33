using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Compat.Platform.Files;

/// <summary>
/// Reads a file's identity and link count with Linux's <c>statx</c>, whose result has the same layout on every architecture. On
/// other systems, or if the C library lacks the call, they are unknown.
/// </summary>
internal static partial class FileStatus
{
    private const int StatusBytes = 256;
    private const int WorkingDirectory = -100;
    private const int OfTheHandle = 0x1000;
    private const int FromTheCache = 0x4000;
    private const uint LinksAndNumber = 0x104;

    private static readonly bool IsSupported = Capabilities.HasFileIdentities && HasCall();

    /// <summary>The device and inode of the file at a path, which are unique while the file is open; null if they are unknown.</summary>
    public static string? IdentityOf(string path)
    {
        Span<byte> status = stackalloc byte[StatusBytes];
        return TryRead(WorkingDirectory, path, 0, status) ? Identity(status) : null;
    }

    /// <summary>The device of the file at a path, as MAJOR:MINOR; null if it is unknown.</summary>
    public static string? DeviceOf(string path)
    {
        Span<byte> status = stackalloc byte[StatusBytes];
        return TryRead(WorkingDirectory, path, 0, status)
            ? string.Create(CultureInfo.InvariantCulture, $"{BinaryPrimitives.ReadUInt32LittleEndian(status[136..])}:{BinaryPrimitives.ReadUInt32LittleEndian(status[140..])}")
            : null;
    }

    /// <summary>Whether an open file was deleted, so that its content is lost when its last handle closes.</summary>
    /// <param name="handle">The file.</param>
    /// <param name="path">Where it was opened.</param>
    public static bool IsDeleted(SafeFileHandle handle, string path)
    {
        Span<byte> status = stackalloc byte[StatusBytes];

        // Some file systems always report zero links, so the path must confirm the deletion.
        return !handle.IsClosed && TryRead((int)handle.DangerousGetHandle(), "", OfTheHandle | FromTheCache, status)
            && BinaryPrimitives.ReadUInt32LittleEndian(status[16..]) == 0
            && IdentityOf(path) != Identity(status);
    }

    private static bool TryRead(int directory, string path, int flags, Span<byte> status) =>
        IsSupported && Read(directory, path, flags, LinksAndNumber, ref MemoryMarshal.GetReference(status)) == 0;

    private static bool HasCall()
    {
        Span<byte> status = stackalloc byte[StatusBytes];
        try
        {
            return Read(WorkingDirectory, "/", 0, LinksAndNumber, ref MemoryMarshal.GetReference(status)) == 0;
        }
        catch (EntryPointNotFoundException)
        {
            return false;
        }
    }

    private static string Identity(ReadOnlySpan<byte> status) => string.Create(
        CultureInfo.InvariantCulture,
        $"{BinaryPrimitives.ReadUInt64LittleEndian(status[136..])}:{BinaryPrimitives.ReadUInt64LittleEndian(status[32..])}");

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Read(int directory, string path, int flags, uint mask, ref byte status);
}
