using System.Collections;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Compat.Platform.Files;
using Compat.Platform.Network;

namespace Compat.Platform.Processes;

/// <summary>The machine as a broker process sees it. This is the only place that names the real clock, randomness, environment and file system.</summary>
public static class HostMachine
{
#pragma warning disable RS0030 // This is what the banned names are replaced by.
    /// <summary>The real clock.</summary>
    public static TimeProvider Time => TimeProvider.System;

    /// <summary>The clock for a test's waits. It stops while the process is suspended.</summary>
    internal static TimeProvider RunningTime => RunningClock.Shared;

    /// <summary>This machine's file system, with the process's current limit of open files.</summary>
    public static IStorage CreateStorage() => OperatingSystem.IsWindows()
        ? new WindowsStorage(new FileSystemStorage(), Time)
        : new FileSystemStorage { HandleLimit = OpenFiles.FirstOfRuntime };

    /// <summary>A new random number generator, seeded by the machine.</summary>
    public static Random CreateRandom() => new();

    private const int MaxConfigBytes = 1024 * 1024;

    /// <summary>The content of the file that <c>--config</c> names, which may be a pipe.</summary>
    /// <exception cref="IOException">It cannot be read; the message is one line for the user.</exception>
    public static ReadOnlySpan<byte> ReadConfigFile(string path) => ReadFile("--config", path);

    /// <summary>The content of a small file or pipe that an option names.</summary>
    /// <exception cref="IOException">It cannot be read; the message is one line for the user.</exception>
    public static byte[] ReadFile(string option, string path) =>
        SettingFiles.Read($"{option} {path}", path, () => File.OpenRead(Paths.Resolve(path)), MaxConfigBytes);

    /// <summary>Standard input up to its end, for an option that names <c>-</c> as its file.</summary>
    /// <exception cref="IOException">It cannot be read; the message is one line for the user.</exception>
    public static byte[] ReadStandardInput(string option) => SettingFiles.Read($"{option} -", "-", () => StandardStream.Open(0), MaxConfigBytes);

    /// <summary>The home directory and the files of this machine, for paths that users type.</summary>
    public static UserPaths Paths => new(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify), Path.Exists);

    /// <summary>The value of a system property that Java defines by itself on this machine; null for another name.</summary>
    public static string? FindJavaProperty(string name) => name switch
    {
        "/" or "file.separator" => $"{Path.DirectorySeparatorChar}",
        "user.home" => Paths.Home,
        "user.name" => Environment.UserName,
        "user.dir" => Environment.CurrentDirectory,
        _ => null,
    };

    /// <summary>The facts about this machine that defaults depend on.</summary>
    public static HostProfile DetectProfile(IReadOnlyDictionary<string, string> environment) => HostProfile.Detect(
        environment,
        File.Exists,
        Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify));

    /// <summary>Makes a file executable for all users. Windows has no such permission.</summary>
    public static void MakeExecutable(string path)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, File.GetUnixFileMode(path) | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute);
        }
    }

    /// <summary>The name prefix of temporary directories.</summary>
    public const string TemporaryPrefix = "compat-";

    /// <summary>Creates a temporary directory that only this user may enter, and returns its path.</summary>
    /// <exception cref="IOException">It cannot be created.</exception>
    public static string CreateTemporaryDirectory() => Directory.CreateTempSubdirectory($"{TemporaryPrefix}{Environment.ProcessId}-").FullName;

    /// <summary>Creates a directory if it is missing, and lets only its owner enter it. On Windows, it inherits the rights of the user's profile.</summary>
    /// <exception cref="IOException">It cannot be created.</exception>
    public static void CreatePrivateDirectory(string directory)
    {
        CreateStorage().CreateDirectoryDurably(directory);
        try
        {
            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Another user owns it, or its file system has no modes.
        }
    }

    /// <summary>The time and size of a file's last change; null for a pipe, and for a file that is missing or empty.</summary>
    public static (DateTime Time, long Length)? VersionOf(string path)
    {
        try
        {
            var file = new FileInfo(Paths.Resolve(path));
            return (file.ResolveLinkTarget(returnFinalTarget: true) ?? file) is FileInfo { Exists: true, Length: > 0 } target ? (target.LastWriteTimeUtc, target.Length) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Whether only its owner may read a file. Windows has a temporary directory for each user, so there every file passes.</summary>
    /// <exception cref="IOException">There is no such file.</exception>
    public static bool IsPrivate(string path) => OperatingSystem.IsWindows() || (File.GetUnixFileMode(path) & (UnixFileMode.GroupRead | UnixFileMode.OtherRead)) == 0;

    /// <summary>How long this process has existed.</summary>
    public static TimeSpan ProcessAge => TimeProvider.System.GetUtcNow() - Process.GetCurrentProcess().StartTime;
#pragma warning restore RS0030

    /// <summary>The memory available to the managed heap: three quarters of the container's limit, if there is one.</summary>
    public static long MemoryBytes => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>The part of <see cref="MemoryBytes"/> that objects occupy, including garbage.</summary>
    public static long UsedMemoryBytes => GC.GetTotalMemory(forceFullCollection: false);

    /// <summary>The larger of <see cref="UsedMemoryBytes"/> and the memory that was committed at the last collection.</summary>
    public static long HeldMemoryBytes => Math.Max(UsedMemoryBytes, GC.GetGCMemoryInfo(GCKind.Any).TotalCommittedBytes);

    /// <summary>
    /// Collects garbage and returns the free memory. An ordinary collection keeps it committed, where it counts against
    /// <see cref="MemoryBytes"/> and cannot serve every allocation.
    /// </summary>
    public static void CompactHeap() => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);

    /// <summary>This machine's host name, fully qualified if the domain is known. Null if the name does not resolve or is localhost.</summary>
    public static string? FindName()
    {
        string name = Dns.GetHostName();
        if (LimitedLookup.Run(() => Dns.GetHostEntry(name), LimitedLookup.Long) is not { } entry)
        {
            return null;
        }

        // /etc/hosts may list the name as an alias of localhost, which is then the canonical name.
        if (!IsLocalhost(entry.HostName))
        {
            return entry.HostName;
        }

        return IsLocalhost(name) ? null : name;

        static bool IsLocalhost(string name) => name.Split('.')[0].Equals("localhost", StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>The names and addresses of this machine, for local clients, remote clients and containers on it.</summary>
    public static IReadOnlyCollection<string> FindAllNames()
    {
        string name = Dns.GetHostName();
        HashSet<string> names = new(StringComparer.OrdinalIgnoreCase) { "localhost", "host.docker.internal", "host.containers.internal", "127.0.0.1", "::1", name };
        if (LimitedLookup.Run(() => Dns.GetHostEntry(name), LimitedLookup.Short) is { } entry)
        {
            names.Add(entry.HostName);
            names.UnionWith(entry.AddressList.Where(address => address.AddressFamily == AddressFamily.InterNetwork || address.ScopeId == 0).Select(address => address.ToString()));
        }

        return names;
    }

    /// <summary>The environment variables.</summary>
    public static IReadOnlyDictionary<string, string> ReadEnvironment()
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (DictionaryEntry each in Environment.GetEnvironmentVariables())
        {
            variables[(string)each.Key] = (string?)each.Value ?? "";
        }

        return variables;
    }
}
