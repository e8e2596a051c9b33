using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Compat.Platform.Files;
using Microsoft.Win32.SafeHandles;

// Like HostMachine, this class replaces the banned names.
#pragma warning disable RS0030

namespace Compat.Images.Containers;

/// <summary>The owner and the permissions of a file.</summary>
internal sealed record FileOwner(uint User, uint Group, UnixFileMode Mode);

/// <summary>The Linux calls that a start in the image needs.</summary>
internal static partial class ContainerSystem
{
    private const int StatusBytes = 256;
    private const int WorkingDirectory = -100;
    private const int OfTheLink = 0x100;
    private const uint TypeModeAndOwner = 0x1b;
    private const int MaxGroups = 1024;
    private const int WriteAccess = 2;
    private const int PermissionDenied = 13;

    public static (uint User, uint Group) Identity => (GetUser(), GetGroup());

    /// <summary>Whether a directory has more than a new file system has.</summary>
    public static bool HasData(string directory) => Entries(directory).Any(entry => Path.GetFileName(entry) != "lost+found");

    /// <summary>The paths in a directory; none if it is missing or unreadable.</summary>
    public static IEnumerable<string> Entries(string directory) =>
        Directory.Exists(directory) ? Directory.EnumerateFileSystemEntries(directory, "*", new EnumerationOptions { AttributesToSkip = 0 }) : [];

    public static bool IsLink(string path) => new FileInfo(path).LinkTarget is not null;

    public static void CreateDirectory(string path) => new FileSystemStorage().CreateDirectoryDurably(path);

    public static bool IsWriteDenied(string path) => Access(path, WriteAccess) != 0 && Marshal.GetLastPInvokeError() == PermissionDenied;

    /// <summary>Copies a file with its mode and modification time, and flushes the copy.</summary>
    public static void CopyFile(string from, string to)
    {
        File.Copy(from, to);
        using SafeFileHandle copy = File.OpenHandle(to);
        FileSystemStorage.Flush(copy, to);
    }

    public static void CopyLink(string from, string to) => File.CreateSymbolicLink(to, new FileInfo(from).LinkTarget!);

    /// <summary>Null if there is no such file.</summary>
    public static FileOwner? OwnerOf(string path, bool followsLink = true)
    {
        Span<byte> status = stackalloc byte[StatusBytes];
        return ReadStatus(WorkingDirectory, path, followsLink ? 0 : OfTheLink, TypeModeAndOwner, ref status[0]) == 0
            ? new FileOwner(BitConverter.ToUInt32(status[20..]), BitConverter.ToUInt32(status[24..]), (UnixFileMode)(BitConverter.ToUInt16(status[28..]) & 0xfff))
            : null;
    }

    /// <summary>Changes the owner of a file, or of a link and never of its target.</summary>
    /// <exception cref="IOException">The file system or the container's capabilities do not allow it.</exception>
    public static void SetOwner(string path, uint user, uint group) => Check(ChangeOwner(path, user, group), $"the owner of {path} cannot be changed");

    /// <summary>Changes the user of all threads for good. The process keeps the groups that the container was given, such as Kubernetes' fsGroup.</summary>
    /// <exception cref="IOException">The container's capabilities do not allow it.</exception>
    public static void Become(uint user, uint group)
    {
        uint[] groups = new uint[MaxGroups];
        int count = Math.Max(GetGroups(MaxGroups, ref groups[0]), 0);
        groups = Array.FindAll(groups[..count], each => each != 0);

        // A user namespace may forbid this call, and still allow the two others.
        _ = SetGroups((nuint)groups.Length, ref MemoryMarshal.GetArrayDataReference(groups));
        Check(SetGroup(group), "the group cannot be changed");
        Check(SetUser(user), "the user cannot be changed");
    }

    /// <summary>Reserves a TCP port against other brokers on the same network until the result is disposed of; null if the port is taken.</summary>
    public static IDisposable? TryReserve(int port)
    {
        // Brokers start at the same moment, so a probe alone would tell each of them that the port is free. An abstract name has the scope of a port.
        var reservation = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            reservation.Bind(new UnixDomainSocketEndPoint($"\0compat-port-{port}"));
            using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            probe.Bind(new IPEndPoint(IPAddress.Any, port));
            return reservation;
        }
        catch (SocketException)
        {
            reservation.Dispose();
            return null;
        }
    }

    /// <summary>Sets a variable for C libraries, which do not see .NET's copy of the environment.</summary>
    public static void Export(string name, string value) => Check(SetVariable(name, value, 1), $"cannot set {name}");

    private static void Check(int result, string failure)
    {
        if (result != 0)
        {
            throw new IOException($"{failure}: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ReadStatus(int directory, string path, int flags, uint mask, ref byte status);

    [LibraryImport("libc", EntryPoint = "access", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);

    [LibraryImport("libc", EntryPoint = "lchown", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ChangeOwner(string path, uint user, uint group);

    [LibraryImport("libc", EntryPoint = "setenv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetVariable(string name, string value, int overwrites);

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint GetUser();

    [LibraryImport("libc", EntryPoint = "getegid")]
    private static partial uint GetGroup();

    [LibraryImport("libc", EntryPoint = "getgroups")]
    private static partial int GetGroups(int size, ref uint groups);

    [LibraryImport("libc", EntryPoint = "setgroups")]
    private static partial int SetGroups(nuint count, ref uint groups);

    [LibraryImport("libc", EntryPoint = "setgid", SetLastError = true)]
    private static partial int SetGroup(uint group);

    [LibraryImport("libc", EntryPoint = "setuid", SetLastError = true)]
    private static partial int SetUser(uint user);
}
