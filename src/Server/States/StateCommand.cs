using System.Runtime.InteropServices;
using Compat.Client.Cluster;
using Compat.Operations.Maintenance;
using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Seeding.Applying;
using Compat.Seeding.Saving;
using Compat.Seeding.Sources;
using Compat.Server.Commands;
using Compat.Server.Machine;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Server.States;

/// <summary><c>compat save</c> and <c>compat restore</c>. A running broker does the work itself; for a stopped one this process does it.</summary>
internal static class StateCommand
{
    /// <summary>Runs the command.</summary>
    /// <exception cref="ToolException">It failed; the message is one line for the user.</exception>
    public static StateResult Run(StateArguments arguments)
    {
        try
        {
            var options = new SaveOptions(arguments.Compression, arguments.WithPasswords, arguments.AllowsIncomplete);
            var request = new StateRequest(ModeOf(arguments.Action), options, arguments.File ?? "standard input");
            StateReport report = request.Mode is { } mode ? Restore(arguments, request, mode) : Save(arguments, request);
            return new StateResult(report.Summary, report.Warnings, report.IsPartial);
        }
        catch (OtherClusterException e)
        {
            return new StateResult("", [], IsPartial: false) { ClusterAddress = arguments.Server is null ? e.Address : ClientSettings.WithDefaultHost(arguments.Server) };
        }
        catch (ObjectDisposedException)
        {
            throw new ToolException("Interrupted");
        }
        catch (Exception e) when (e is FormatException or BrokerStartException or SeedException or WireFormatException
            or IOException or UnauthorizedAccessException)
        {
            throw new ToolException(e.Message);
        }
    }

    /// <summary>Restores a file into a cluster that is reached as a client. Returns whether nothing was left out.</summary>
    public static async Task<bool> RestoreClusterAsync(MaintenanceContext context, StateArguments arguments)
    {
        var restore = new ClusterRestore(context, arguments.File ?? "standard input", onlyAdds: arguments.Action == StateAction.Add);
        using Stream input = OpenInput(arguments.File);
        if (arguments.File is not null && input.CanSeek)
        {
            return await restore.RunAsync(() => OpenInput(arguments.File));
        }

        // A restore reads its file several times.
        using var directory = EphemeralDirectory.Create(HostMachine.CreateStorage(), HostMachine.CreateTemporaryDirectory);
        string path = Path.Combine(directory.Path, "state");
        using (var copy = new PendingFile(path))
        {
            input.CopyTo(copy.Stream);
            copy.Complete();
        }

        return await restore.RunAsync(() => OpenInput(path));
    }

    private static RestoreMode? ModeOf(StateAction action) => action switch
    {
        StateAction.Replace => RestoreMode.Replace,
        StateAction.Add => RestoreMode.Add,
        StateAction.Undo => RestoreMode.Undo,
        _ => null,
    };

    private static BrokerFinder FinderOf(StateArguments arguments)
    {
        LocalAddress? server = arguments.Server is null ? null : LocalAddress.Parse(arguments.Server);
        return new BrokerFinder(CommandLine.Of(arguments.Cluster), server);
    }

    private static StateReport Save(StateArguments arguments, StateRequest request)
    {
        using FoundBroker broker = FinderOf(arguments).Find(creates: false);
        DataDirectory? directory = broker.Stopped is null ? null : Open(broker);
        if (broker.Stopped is { IsUnused: true } && !directory!.HasPendingRestore)
        {
            throw new IOException($"{broker.Directory} has no broker's data. Give the same --port, --config, --override or --ephemeral as to the broker.");
        }

        using PendingFile? file = arguments.File is null ? null : new PendingFile(HostMachine.Paths.Resolve(arguments.File));
        using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => file?.Dispose());
        using PosixSignalRegistration terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => file?.Dispose());
        using PosixSignalRegistration hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, _ => file?.Dispose());
        using PosixSignalRegistration quit = PosixSignalRegistration.Create(PosixSignal.SIGQUIT, _ => file?.Dispose());
        Stream output = file?.Stream ?? StandardStream.Open(1);
        StateReport report = directory?.Save(broker.Stopped!, output, request.Options)
            ?? Ask(broker.Running!, request, input: null, output, "The broker stopped before the state was complete.");
        long? length = file?.Complete();
        string target = length is null ? "" : $" to {arguments.File} ({length} bytes)";
        string note = directory is null ? "" : " The broker is stopped, so the file has only the startup defaults that this command was given.";
        return report with { Summary = $"Saved {report.Summary} of {broker.Directory}{target}.{note}" };
    }

    private static StateReport Restore(StateArguments arguments, StateRequest request, RestoreMode mode)
    {
        using Stream input = mode == RestoreMode.Undo ? Stream.Null : OpenInput(arguments.File);
        using FoundBroker broker = FinderOf(arguments).Find(creates: mode != RestoreMode.Undo);
        string undo = $"The former state is in {Path.Combine(broker.Directory, RestoreFiles.UndoName)}, and restore --undo goes back to it";
        if (mode != RestoreMode.Undo && HostMachine.CreateStorage().FileExists(Path.Combine(broker.Directory, RestoreFiles.UndoName)))
        {
            undo += $". Up to {UndoHistory.MaxFiles} earlier states stay beside it as {UndoHistory.Names}";
        }

        string verb = mode == RestoreMode.Add ? "Added what was missing of" : "Restored";
        if (broker.Running is { } channel)
        {
            const string Lost = "The broker stopped during the restore. Its next start has either the former state or the restored one, each complete.";
            StateReport response = Ask(channel, request, input, output: null, Lost);
            return response with { Summary = $"{verb} {response.Summary} to the running broker. {undo}." };
        }

        DataDirectory directory = Open(broker);
        bool cancels = mode == RestoreMode.Undo && directory.HasPendingRestore;
        var wanted = new RestoreRequest(mode, request.Name, input.CopyTo, request.Options.AllowsIncomplete);
        StateReport report = directory.Restore(broker.Stopped!, wanted);
        string summary = cancels
            ? $"Cancelled the pending restore of {broker.Directory}. The broker's next start has its former state."
            : $"{verb} {report.Summary} to the stopped broker, whose next start applies it. {undo}.";
        return report with { Summary = summary };
    }

    /// <summary>Sends a request, and the file when the broker asks for it. Returns the broker's report.</summary>
    private static StateReport Ask(ControlChannel channel, StateRequest request, Stream? input, Stream? output, string ifLost)
    {
        string response;
        try
        {
            channel.Send(request.Encode());
            if ((response = channel.Receive(output)).Length == 0)
            {
                try
                {
                    input!.CopyTo(channel);
                    channel.Send("");
                }
                catch (EndOfStreamException)
                {
                    // The broker has refused the rest, and its response says why.
                }

                response = channel.Receive();
            }
        }
        catch (EndOfStreamException e)
        {
            throw new IOException(ifLost, e);
        }

        if (response[0] == StateRequest.HasOtherNodes)
        {
            throw new OtherClusterException(response[1..]);
        }

        if (response[0] is not (StateRequest.Done or StateRequest.Partial))
        {
            throw new IOException(response[1..]);
        }

        string[] lines = response[1..].Split('\n');
        return new StateReport(lines[0], lines[1..]) { IsPartial = response[0] == StateRequest.Partial };
    }

    private static DataDirectory Open(FoundBroker broker) =>
        new(HostMachine.CreateStorage(), broker.Directory, broker.Configs, HostMachine.Time, CancellationToken.None);

    private static Stream OpenInput(string? path)
    {
        if (path is null)
        {
            return StandardStream.Open(0);
        }

        var files = new ToolFiles();
        if (!files.Exists(path) && !files.DirectoryExists(path))
        {
            throw new IOException($"{path}: there is no such file");
        }

        return files.OpenRead(path);
    }
}
