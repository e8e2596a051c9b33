using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Compat.Brokers.Hosting;
using Compat.Brokers.Platform;
using Compat.Images.LegacyTools;
using Compat.Platform;
using Compat.Tools;
using Compat.Tools.Framework;

namespace Compat.Server;

/// <summary>Runs a command-line tool on the real machine, without a host, a log or a broker.</summary>
internal static class ToolProcess
{
    private const int TerminatedExitCode = 143;
    private const int SameSignalMs = 500;

    /// <summary>Starts the tool that the program's name or its first argument selects; null if neither does.</summary>
    public static Task<int>? Start(string programName, string[] arguments) =>
        (programName.StartsWith("kafka-", StringComparison.OrdinalIgnoreCase) ? StartNamed(programName, arguments) : null)
        ?? (arguments is [[not '-', ..] first, .. var rest] ? StartNamed(first, rest) : null);

    /// <summary>Writes the tools' part of <c>compat --help</c>.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static void ListTools(TextWriter output)
    {
        output.WriteLine("Tools (compat TOOL --help lists the options, and compat links DIRECTORY adds Kafka's names such as kafka-topics):");
        IEnumerable<string[]> rows = ToolList.All().Select(tool => new[] { tool.Name, tool.Declare().Description.Split('\n')[0] })
            .Append(["redrive", "Sends the dead letters of share groups back to their topics."])
            .Append(["restore", StateArguments.RestoreDescription])
            .Append(["save", StateArguments.SaveDescription]);
        foreach (string[] row in rows.OrderBy(row => row[0], StringComparer.Ordinal))
        {
            output.WriteLine($"  {row[0],-26} {row[1]}");
        }
    }

    // Inlining would make every broker load the tools' assembly.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static Task<int>? StartNamed(string name, string[] arguments) =>
        ToolList.Find(ToolList.NameOfLink(name) ?? name) is { } tool ? RunAsync(context => RunAsync(tool, arguments, context)) : null;

    private static Task<int> RunAsync(Tool tool, string[] arguments, ToolContext context) => LegacyTool.Applies(arguments, context.Variable)
        ? new LegacyTool(context.Dialer, context.Time, Console.Out, Console.Error).RunAsync(tool.Name, arguments, current => tool.RunAsync(current, context), context.Interrupted)
        : tool.RunAsync(arguments, context);

    private static async Task<int> RunAsync(Func<ToolContext, Task<int>> run)
    {
        // Nothing here is disposed of, because an interrupted tool may still use it until the process ends.
        var interruption = new CancellationTokenSource();
        bool isTerminated = false;
        long firstSignalAt = 0;
        string[]? brokerArguments = null;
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
            CreateStorage = HostMachine.CreateStorage,
            ReadNodeSettings = (file, text) => NodeSettingsReader.Read(file, text, HostMachine.ReadEnvironment()),
            Variable = Environment.GetEnvironmentVariable,
            Dialer = new SocketChannelDialer(new SocketOptions(-1, -1, 0)),
            ResolvesAsync = ResolvesAsync,
            Version = Broker.Version,
            Program = ProgramName.Command,
            StartBroker = StartBroker,
            Interrupted = interruption.Token,
        });
        if (exitCode == 0 && brokerArguments is not null)
        {
            Array.ForEach(signals, signal => signal.Dispose());
            return await BrokerProcess.RunAsync(brokerArguments, Console.Out, Console.Error);
        }

        GC.KeepAlive(signals);
        return isTerminated ? TerminatedExitCode : exitCode;

        void StartBroker(string[] arguments, string? log)
        {
            if (log is null)
            {
                brokerArguments = arguments;
                return;
            }

            // The shell detaches the broker from this terminal and its signals.
            using var shell = Process.Start("/bin/sh", ["-c", "nohup \"$@\" >\"$0\" 2>&1 </dev/null &", log, .. ProgramName.Command, .. arguments]);
            shell.WaitForExit();
        }

        void Interrupt(PosixSignalContext signal)
        {
            // A later signal ends the process at once. timeout(1) sends one to the process and one to its group, which count as one.
            Interlocked.CompareExchange(ref firstSignalAt, HostMachine.Time.GetTimestamp(), 0);
            signal.Cancel = HostMachine.Time.GetElapsedTime(firstSignalAt).TotalMilliseconds < SameSignalMs;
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
