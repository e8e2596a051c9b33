using Compat.Operations.Findings;
using Compat.Operations.States;
using Compat.Tools.Framework;
using Compat.Wire.Records;

namespace Compat.Tools.States;

/// <summary>compat save and compat restore.</summary>
internal static class StateTools
{
    // It differs from the 1 of an error, after which the broker has its former state.
    private const int PartialExitCode = 3;

    public static Command DeclareSave() => Declare(
        "Writes the topics, records, groups and ACLs of a running or stopped broker to one file.\n"
            + $"FILE ends with {StateWriter.Endings}; - is standard output.",
        ParseSave,
        [
            Option.Flag("with-passwords", "also save the SCRAM credentials"),
            Option.Flag("allow-incomplete", "go on although the file will lack damaged records or those of a missing disk"),
        ]);

    public static Command DeclareRestore() => Declare(
        "Replaces the state of a running or stopped broker with a saved one.\n"
            + "FILE comes from compat save or compat pull; - is standard input.",
        ParseRestore,
        [
            Option.Flag("undo", "go back to the state before the last restore; takes no FILE"),
            Option.Flag("add", "keep everything, and add the topics that are missing"),
            Option.Flag("allow-incomplete", "go on although the undo file will lack unreadable records, or cannot be loaded"),
            AllowOption.Declare(FindingKind.Partial),
            Option.Flag("allow-partial", "exit with 0 instead of 3 if parts of FILE are left out, such as ACLs without an authorizer"),
        ],
        "compat: interrupted. A broker that has received the whole file still completes the restore, and restore --undo then goes back.");

    private static Command Declare(string description, Func<ToolRun, StateArguments> parse, Option[] options, string? notice = null) => new(
        Dialect.Broker,
        $"{description}\nIt finds the broker on this machine by its address, or by the broker's own options and environment.\n"
            + "Any other cluster is reached as a client. A restore then only fills topics that are missing or empty.",
        run => Run(run, parse(run)))
    {
        Words = "FILE",
        RunsWithoutArguments = true,
        InterruptNotice = notice,
        Options =
        [
            Option.Value("bootstrap-server", "HOST:PORT", "a running broker; a port is enough").Short('b'),
            .. ClusterStates.Options(),
            .. options,
            .. ClusterOptions.Selection(),
        ],
    };

    private static Task<int> Run(ToolRun run, StateArguments arguments)
    {
        if (arguments.Action != StateAction.Save)
        {
            // A misspelt name must not show only after the restore.
            AllowOption.Read(run.Arguments, FindingKind.Partial);
        }

        if (ClusterStates.IsSelected(run.Arguments))
        {
            return ClusterStates.RunAsync(run, arguments, servers: null);
        }

        var perform = run.Context.SaveOrRestore ?? throw new ToolException("save and restore need the program compat");
        StateResult result = perform(arguments);
        if (result.ClusterAddress is { } address)
        {
            return ClusterStates.RunAsync(run, arguments, address);
        }

        (string summary, IReadOnlyList<string> warnings, bool isPartial) = result;
        foreach (string warning in warnings)
        {
            run.Error.WriteLine($"compat: warning: {OutputWriter.Escape(warning)}");
        }

        bool isOutputTaken = arguments is { Action: StateAction.Save, File: null };
        OutputWriter output = isOutputTaken ? run.Error : run.Out;
        output.WriteLine(OutputWriter.Escape(summary));
        return Task.FromResult(ExitCodeOf(run, isPartial));
    }

    public static int ExitCodeOf(ToolRun run, bool isPartial)
    {
        if (isPartial && !AllowOption.Read(run.Arguments, FindingKind.Partial).Contains(FindingKind.Partial))
        {
            run.Error.WriteLine("compat: the restore is partial. The warnings name what is left out. --allow-partial accepts that, and exits with 0.");
            return PartialExitCode;
        }

        return 0;
    }

    private static StateArguments ParseSave(ToolRun run)
    {
        string? file = FileOf(run.Arguments);
        if (file is null && run.Context.OutputIsTerminal)
        {
            throw new ToolException(
                "the state is a binary file, and standard output is a terminal. Redirect it, and leave out -t with docker exec");
        }

        CompressionType? compression = file is null ? CompressionType.Zstd : StateWriter.CompressionOf(file);
        return Parse(run.Arguments, StateAction.Save, file) with
        {
            Compression = compression ?? throw new ToolException($"{file}: the name of a state must end with {StateWriter.Endings}"),
            WithPasswords = run.Arguments.Has("with-passwords"),
        };
    }

    private static StateArguments ParseRestore(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        bool adds = arguments.Has("add");
        if (!arguments.Has("undo"))
        {
            return Parse(arguments, adds ? StateAction.Add : StateAction.Replace, FileOf(arguments));
        }

        if (adds || arguments.Words.Count > 0)
        {
            throw new ToolException("--undo takes neither a file nor --add");
        }

        return Parse(arguments, StateAction.Undo, file: null);
    }

    private static StateArguments Parse(ParsedArguments arguments, StateAction action, string? file)
    {
        string? server = arguments.Text("bootstrap-server");
        return new StateArguments(action, file, server, new ClusterArguments(arguments), arguments.Has("allow-incomplete"));
    }

    /// <summary>Null for a standard stream.</summary>
    private static string? FileOf(ParsedArguments arguments) => arguments.Words switch
    {
        [] or [""] => throw new ToolException("needs a file, such as state.tar.zst"),
        ["-"] => null,
        [var file, ..] => file,
    };
}
