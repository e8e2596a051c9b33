using System.Runtime.InteropServices;
using Compat.Brokers.Platform;
using Compat.Log.States;
using Compat.Seeding.Saving;
using Compat.Seeding.Sources;
using Compat.Tools.Framework;

namespace Compat.Server;

/// <summary><c>compat save</c> and <c>compat restore</c>. A running broker does the work itself; for a stopped one this process does it.</summary>
internal static class StateCommand
{
    /// <summary>Runs the subcommand.</summary>
    /// <exception cref="FormatException">An argument is wrong.</exception>
    /// <exception cref="IOException">It failed; the message is one line for the user.</exception>
    public static Task<bool> Run(string name, IEnumerable<string> arguments, TextWriter output, TextWriter error)
    {
        try
        {
            if (StateArguments.Parse(name, arguments, output) is { } parsed)
            {
                string[] lines = (parsed.Request.Mode is { } mode ? Restore(parsed, mode) : Save(parsed)).Split('\n');
                Array.ForEach(lines[1..], warning => error.WriteLine($"compat: warning: {LogText.Escape(warning)}"));
                (parsed is { Request.Mode: null, File: null } ? error : output).WriteLine(LogText.Escape(lines[0]));
            }

            return Task.FromResult(true);
        }
        catch (Exception e) when (e is SeedException or Compat.Wire.WireFormatException or ObjectDisposedException)
        {
            throw new IOException(e is ObjectDisposedException ? "Interrupted" : e.Message, e);
        }
    }

    private static string Save(StateArguments arguments)
    {
        StateRequest request = arguments.Request;
        if (arguments.File is null && !Console.IsOutputRedirected)
        {
            throw new FormatException("save - writes a binary file to standard output, which is a terminal. Redirect it, and leave out -t with docker exec");
        }

        using var broker = FoundBroker.Find(arguments.Broker, creates: false);
        DataDirectory? directory = broker.Stopped is null ? null : Open(broker);
        if (broker.Stopped is { IsUnused: true } && !directory!.HasPendingRestore)
        {
            throw new IOException($"{broker.Directory} has no broker's data. Give the same --port, --config, --override or --ephemeral as to the broker.");
        }

        using PendingFile? file = arguments.File is null ? null : new PendingFile(arguments.File);
        using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => file?.Dispose());
        using PosixSignalRegistration terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => file?.Dispose());
        Stream output = file?.Stream ?? StandardStream.Open(1);
        string report = directory?.Save(broker.Stopped!, output, request.Compression, request.WithPasswords)
            ?? Ask(broker.Running!, request, input: null, output, "The broker stopped before the state was complete.");
        return Report(report, "Saved", $"of {broker.Directory}{(file is null ? "" : $" to {arguments.File} ({file.Complete()} bytes)")}");
    }

    private static string Restore(StateArguments arguments, RestoreMode mode)
    {
        using Stream? input = mode == RestoreMode.Undo ? null : arguments.File is { } path ? OpenFile(path) : StandardStream.Open(0);
        using var broker = FoundBroker.Find(arguments.Broker, creates: mode != RestoreMode.Undo);
        string undo = $"The former state is in {Path.Combine(broker.Directory, RestoreFiles.UndoName)}, and restore --undo goes back to it";
        string verb = mode == RestoreMode.Add ? "Added what was missing of" : "Restored";
        if (broker.Running is { } channel)
        {
            const string Lost = "The broker stopped during the restore. Its next start has either the former state or the restored one, each complete.";
            return Report(Ask(channel, arguments.Request, input, output: null, Lost), verb, $"to the running broker. {undo}");
        }

        DataDirectory directory = Open(broker);
        string summary = directory.Receive(mode, arguments.Request.Name, file => input!.CopyTo(file), CancellationToken.None);
        return Report(string.Join('\n', [summary, .. directory.Commit(broker.Stopped, mode)]), verb, $"to the stopped broker, whose next start applies it. {undo}");
    }

    /// <summary>Sends a request, and the file when the broker asks for it. Returns the broker's report.</summary>
    private static string Ask(ControlChannel channel, StateRequest request, Stream? input, Stream? output, string ifLost)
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

        return response[0] == StateRequest.Done ? response[1..] : throw new IOException(response[1..]);
    }

    private static string Report(string report, string verb, string rest) => report.Split('\n', 2) is var lines && lines.Length > 1
        ? $"{verb} {lines[0]} {rest}.\n{lines[1]}"
        : $"{verb} {report} {rest}.";

    private static DataDirectory Open(FoundBroker broker) => new(HostMachine.CreateStorage(), broker.Directory, broker.Configs, HostMachine.Time);

    private static Stream OpenFile(string path)
    {
        var files = new ToolFiles();
        return files.Exists(path) || files.DirectoryExists(path) ? files.OpenRead(path) : throw new IOException($"{path}: there is no such file");
    }
}
