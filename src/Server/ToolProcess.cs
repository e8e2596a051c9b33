using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Compat.Brokers.Hosting;
using Compat.Brokers.Platform;
using Compat.Platform;
using Compat.Tools;
using Compat.Tools.Framework;

namespace Compat.Server;

/// <summary>Runs a command-line tool on the real machine, without a host, a log or a broker.</summary>
internal static class ToolProcess
{
    private const int TerminatedExitCode = 143;

    /// <summary>Starts the tool that the program's name or its first argument selects; null if neither does.</summary>
    public static Task<int>? Start(string programName, string[] arguments) =>
        (ProgramName.ToolOf(programName) is { } linked ? StartNamed(linked, arguments) : null)
        ?? (arguments is [[not '-', ..] first, .. var rest] ? StartNamed(ProgramName.ToolOf(first) ?? first, rest) : null);

    // Inlining would make every broker load the tools' assembly.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static Task<int>? StartNamed(string name, string[] arguments) => ToolList.Find(name) is { } tool ? RunAsync(context => tool.RunAsync(arguments, context)) : null;

    private static async Task<int> RunAsync(Func<ToolContext, Task<int>> run)
    {
        // Nothing here is disposed of, because an interrupted tool may still use it until the process ends.
        var interruption = new CancellationTokenSource();
        bool isTerminated = false;
        PosixSignalRegistration[] signals = [PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt), PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt)];
        int exitCode = await run(new ToolContext
        {
            Input = StandardStream.Open(0),
            Output = StandardStream.Open(1),
            Error = StandardStream.Open(2),
            InputIsTerminal = !Console.IsInputRedirected,
            OutputIsTerminal = !Console.IsOutputRedirected,
            ErrorIsTerminal = !Console.IsErrorRedirected,
            Time = HostMachine.Time,
            CreateRandom = HostMachine.CreateRandom,
            Files = new ToolFiles(),
            Variable = Environment.GetEnvironmentVariable,
            Dialer = new SocketChannelDialer(new SocketOptions(-1, -1, 0)),
            ResolvesAsync = ResolvesAsync,
            Version = Broker.Version,
            Interrupted = interruption.Token,
        });
        GC.KeepAlive(signals);
        return isTerminated ? TerminatedExitCode : exitCode;

        void Interrupt(PosixSignalContext signal)
        {
            // A second signal ends the process at once.
            signal.Cancel = !interruption.IsCancellationRequested;
            isTerminated = signal.Signal == PosixSignal.SIGTERM;
            _ = interruption.CancelAsync();
        }
    }

    private static async Task<bool> ResolvesAsync(string host)
    {
        try
        {
            return (await Dns.GetHostAddressesAsync(host)).Length > 0;
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return false;
        }
    }
}
