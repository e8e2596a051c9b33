using System.IO.Pipes;
using System.Runtime.InteropServices;

namespace Compat.Platform.Processes;

/// <summary>The C library's calls for processes. The runtime's Process class cannot create a process group on Unix.</summary>
internal static unsafe partial class UnixProcesses
{
    /// <summary>More than any C library needs for the opaque structures below.</summary>
    private const int OpaqueWords = 128;

    // These numbers are the same on Linux and macOS.
    private const short SetsGroup = 2;
    private const short SetsDefaultSignals = 4;
    private const short SetsSignalMask = 8;
    private const int ReadWrite = 2;
    private const int InterruptedError = 4;
    private const int PipeSignal = 13;
    private const nint DefaultHandler = 0;
    private const nint IgnoringHandler = 1;
    private const int StandardStreams = 3;

    /// <summary>The foreground group of the controlling terminal; null if no standard stream is that terminal.</summary>
    public static int? ForegroundGroup => Enumerable.Range(0, StandardStreams).Max(GetForegroundGroup) is >= 0 and var group ? group : null;

    /// <summary>Starts a process and returns its id.</summary>
    /// <param name="command">The program, its arguments and its variables.</param>
    /// <param name="streams">The pipes of the descriptors from 0, with null for /dev/null. Other standard streams are inherited.</param>
    /// <param name="hasOwnGroup">Whether it leads a new process group.</param>
    public static int Spawn(ChildCommand command, AnonymousPipeServerStream?[] streams, bool hasOwnGroup)
    {
        KeepExitCodes();
        long* actions = stackalloc long[OpaqueWords];
        long* attributes = stackalloc long[OpaqueWords];
        long* signals = stackalloc long[OpaqueWords];
        Check(InitActions(actions));
        Check(InitAttributes(attributes));
        try
        {
            for (int descriptor = 0; descriptor < streams.Length; descriptor++)
            {
                Check(streams[descriptor] is { } pipe
                    ? AddDuplicate(actions, (int)pipe.ClientSafePipeHandle.DangerousGetHandle(), descriptor)
                    : AddOpen(actions, descriptor, "/dev/null", ReadWrite, mode: 0));
            }

            Check(ClearSignals(signals));
            Check(SetSignalMask(attributes, signals));

            // The runtime ignores SIGPIPE, which the child would inherit.
            Check(AddSignal(signals, PipeSignal));
            Check(SetDefaultSignals(attributes, signals));
            Check(SetFlags(attributes, (short)(SetsSignalMask | SetsDefaultSignals | (hasOwnGroup ? SetsGroup : 0))));
            Check(Spawn(out int id, command.Words[0], actions, attributes, [.. command.Words, null], [.. EnvironmentOf(command), null]));
            return id;
        }
        finally
        {
            _ = DestroyActions(actions);
            _ = DestroyAttributes(attributes);
            Array.ForEach(streams, pipe => pipe?.DisposeLocalCopyOfClientHandle());
        }

        void Check(int error)
        {
            if (error != 0)
            {
                throw new ChildStartException(command.Words[0], error);
            }
        }
    }

    /// <summary>Blocks until a child has ended, and returns its wait status; null if there is no such child.</summary>
    public static int? Wait(int id)
    {
        do
        {
            if (WaitFor(id, out int status, options: 0) == id)
            {
                return status;
            }
        }
        while (Marshal.GetLastPInvokeError() == InterruptedError);

        return null;
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    public static partial int Kill(int target, int signal);

    [LibraryImport("libc", EntryPoint = "getppid")]
    public static partial int GetParent();

    [LibraryImport("libc", EntryPoint = "getpgrp")]
    public static partial int GetOwnGroup();

    private static IEnumerable<string> EnvironmentOf(ChildCommand command) => command.Variables
        .UnionBy(HostMachine.ReadEnvironment(), variable => variable.Key)
        .Select(variable => $"{variable.Key}={variable.Value}");

    /// <summary>The kernel discards exit codes while SIGCHLD is ignored. In process 1, the runtime's handler does.</summary>
    private static void KeepExitCodes()
    {
        int childSignal = OperatingSystem.IsLinux() ? 17 : 20;

        // The handler is the first member of struct sigaction.
        nint* action = stackalloc nint[OpaqueWords];
        if (Environment.ProcessId == 1 || (ExchangeAction(childSignal, null, action) == 0 && action[0] == IgnoringHandler))
        {
            _ = SetHandler(childSignal, DefaultHandler);
        }
    }

    [LibraryImport("libc", EntryPoint = "posix_spawnp", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Spawn(
        out int id, string program, void* actions, void* attributes, [In] string?[] arguments, [In] string?[] environment);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_init")]
    private static partial int InitActions(void* actions);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_destroy")]
    private static partial int DestroyActions(void* actions);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_adddup2")]
    private static partial int AddDuplicate(void* actions, int from, int to);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_addopen", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int AddOpen(void* actions, int descriptor, string path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_init")]
    private static partial int InitAttributes(void* attributes);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_destroy")]
    private static partial int DestroyAttributes(void* attributes);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setflags")]
    private static partial int SetFlags(void* attributes, short flags);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setsigmask")]
    private static partial int SetSignalMask(void* attributes, void* signals);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setsigdefault")]
    private static partial int SetDefaultSignals(void* attributes, void* signals);

    [LibraryImport("libc", EntryPoint = "sigemptyset")]
    private static partial int ClearSignals(void* signals);

    [LibraryImport("libc", EntryPoint = "sigaddset")]
    private static partial int AddSignal(void* signals, int signal);

    [LibraryImport("libc", EntryPoint = "sigaction")]
    private static partial int ExchangeAction(int signal, void* action, void* former);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetHandler(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "waitpid", SetLastError = true)]
    private static partial int WaitFor(int id, out int status, int options);

    [LibraryImport("libc", EntryPoint = "tcgetpgrp")]
    private static partial int GetForegroundGroup(int descriptor);
}
