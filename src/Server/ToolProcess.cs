using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Compat.Brokers.Hosting;
using Compat.Images.LegacyTools;
using Compat.Platform.Network;
using Compat.Platform.Processes;
using Compat.Seeding.Applying;
using Compat.Server.Commands;
using Compat.Server.Settings;
using Compat.Server.States;
using Compat.Server.TestClusters;
using Compat.Tools;
using Compat.Tools.Framework;

namespace Compat.Server;

/// <summary>Runs a command-line tool on the real machine, without a host, a log or a broker.</summary>
internal static class ToolProcess
{
    private const int TerminatedExitCode = 143;
    private const int SameSignalMs = 500;

    /// <summary>Starts the tool of a link such as kafka-topics; null for another name.</summary>
    public static Task<int>? StartByName(string programName, string[] arguments) =>
        programName.StartsWith("kafka-", StringComparison.OrdinalIgnoreCase) ? Start(programName, arguments, isHelp: false) : null;

    /// <summary>Starts the tool that the first argument names, or prints its help; null if it names none.</summary>
    public static Task<int>? StartByCommand(string[] arguments, bool isHelp) =>
        arguments is [[not '-', ..] first, .. var rest] ? Start(first, rest, isHelp) : null;

    // Inlining would make every broker load the tools' assembly.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static Task<int>? Start(string name, string[] arguments, bool isHelp)
    {
        if (ToolList.Find(ToolList.NameOfLink(name) ?? name) is not { } tool)
        {
            return null;
        }

        // Most of Kafka's tools answer --help on stderr with exit code 1.
        if (isHelp)
        {
            return Task.FromResult(PrintHelp(tool.DescribeUsage(arguments[0])));
        }

        return RunAsync(context => RunAsync(tool, arguments, context));
    }

    private static int PrintHelp(string help)
    {
        try
        {
            Console.Out.Write(help);
            return 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            BrokerProcess.Complain(Console.Error, e.Message);
            return 1;
        }
    }

    private static Task<int> RunAsync(Tool tool, string[] arguments, ToolContext context) => LegacyTool.Applies(arguments, context.Variable)
        ? new LegacyTool(context.Dialer, context.Time, Console.Out, Console.Error).RunAsync(tool.Name, arguments, current => tool.RunAsync(current, context), context.Interrupted)
        : tool.RunAsync(arguments, context);

    private static async Task<int> RunAsync(Func<ToolContext, Task<int>> run)
    {
        // Nothing here is disposed of, because an interrupted tool may still use it until the process ends.
        var interruption = new CancellationTokenSource();
        bool isTerminated = false;
        long firstSignalAt = 0;
        Func<Task<int>>? serve = null;
        PosixSignalRegistration[] signals = [PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt), PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt)];
        int exitCode = await run(new ToolContext
        {
            Input = StandardStream.Open(0),
            Output = StandardStream.Open(1),
            Error = StandardStream.Open(2),
            InputIsTerminal = !Console.IsInputRedirected,
            OutputIsTerminal = !Console.IsOutputRedirected,
            ErrorIsTerminal = !Console.IsErrorRedirected,
            InterpretsEscapes = StandardStream.InterpretsEscapes,
            Time = HostMachine.Time,
            CreateRandom = HostMachine.CreateRandom,
            Files = new ToolFiles(),
            CreateStorage = HostMachine.CreateStorage,
            ReadNodeSettings = (file, text) => NodeSettingsReader.Read(file, text, HostMachine.ReadEnvironment()),
            Variable = Environment.GetEnvironmentVariable,
            Dialer = new SocketChannelDialer(new SocketOptions(-1, -1, 0)),
            ResolvesAsync = ResolvesAsync,
            Version = Broker.Version,
            Program = ThisProgram.Command,
            Check = tool => new CheckCommand(tool).RunAsync(),
            StartBroker = StartBroker,
            HostTestClusters = HostTestClusters,
            SaveOrRestore = StateCommand.Run,
            RestoreCluster = (context, arguments) => StateCommand.RestoreClusterAsync(context, arguments),
            Apply = (context, options) => ClusterApply.RunAsync(context, options),
            DeclareOtherCommands = () => new() { ["start"] = BrokerCommands.DeclareBroker(), [BrokerCommands.Status] = BrokerCommands.DeclareStatus() },
            Interrupted = interruption.Token,
        });
        if (exitCode == 0 && serve is not null)
        {
            Array.ForEach(signals, signal => signal.Dispose());
            return await serve();
        }

        GC.KeepAlive(signals);
        return isTerminated ? TerminatedExitCode : exitCode;

        void HostTestClusters(TestClusterArguments arguments) => serve = () => TestClusterProcess.RunAsync(arguments);

        void StartBroker(string[] arguments, string? log)
        {
            if (log is null)
            {
                serve = () => BrokerProcess.RunAsync(arguments, Console.Out, Console.Error);
                return;
            }

            // The shell detaches the broker from this terminal and its signals.
            using var shell = Process.Start("/bin/sh", ["-c", "nohup \"$@\" >\"$0\" 2>&1 </dev/null &", log, .. ThisProgram.Command, .. arguments]);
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

    /// <summary>A name counts as unknown after <see cref="LimitedLookup.Long"/>.</summary>
    private static Task<bool> ResolvesAsync(string host) => Task.Run(() => new MachineHostNames().Resolve(host).Count > 0);
}
