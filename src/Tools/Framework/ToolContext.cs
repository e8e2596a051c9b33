using Compat.Operations.Maintenance;
using Compat.Platform.Files;
using Compat.Platform.Network;

namespace Compat.Tools.Framework;

/// <summary>Everything outside a tool. The program supplies the real machine, and a test its own.</summary>
public sealed record ToolContext
{
    /// <summary>Standard input.</summary>
    public required Stream Input { get; init; }

    /// <summary>Standard output. It throws <see cref="IOException"/> when its reader is gone.</summary>
    public required Stream Output { get; init; }

    /// <summary>Standard error.</summary>
    public required Stream Error { get; init; }

    /// <summary>Whether a person types the input.</summary>
    public bool InputIsTerminal { get; init; }

    /// <summary>Whether standard output is a terminal.</summary>
    public bool OutputIsTerminal { get; init; }

    /// <summary>Whether standard error is a terminal.</summary>
    public bool ErrorIsTerminal { get; init; }

    /// <summary>Whether the terminal can show colours.</summary>
    public bool InterpretsEscapes { get; init; } = true;

    /// <summary>The clock.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>Creates a source of randomness for one user.</summary>
    public required Func<Random> CreateRandom { get; init; }

    /// <summary>The files.</summary>
    public required ToolFiles Files { get; init; }

    /// <summary>Creates the broker's access to data directories.</summary>
    public Func<IStorage>? CreateStorage { get; init; }

    /// <summary>Reads a broker's settings from the name and the text of a file.</summary>
    public Func<string, string, NodeSettings>? ReadNodeSettings { get; init; }

    /// <summary>Reads an environment variable.</summary>
    public required Func<string, string?> Variable { get; init; }

    /// <summary>Opens plain connections.</summary>
    public required IChannelDialer Dialer { get; init; }

    /// <summary>Whether a host name has an address.</summary>
    public required Func<string, Task<bool>> ResolvesAsync { get; init; }

    /// <summary>The version of this program.</summary>
    public required string Version { get; init; }

    /// <summary>The command that starts this program: its path, or that of <c>dotnet</c> and of its assembly.</summary>
    public IReadOnlyList<string> Program { get; init; } = ["compat"];

    /// <summary>Starts a broker with the given arguments: in the background with its log in the given file, or without a file in this process once the tool has ended.</summary>
    public Action<string[], string?>? StartBroker { get; init; }

    /// <summary>Hosts test clusters in this process once the tool has ended. They handle signals themselves.</summary>
    public Action<TestClusterArguments>? HostTestClusters { get; init; }

    /// <summary>Runs compat check, which needs the broker's code. Returns the exit code.</summary>
    public Func<ToolRun, Task<int>>? Check { get; init; }

    /// <summary>Saves or restores a broker of this machine, which needs the broker's code. Returns the lines for the user.</summary>
    public Func<StateArguments, StateResult>? SaveOrRestore { get; init; }

    /// <summary>Restores a state into a running cluster, which needs the seed's code. Returns whether nothing was left out.</summary>
    public Func<MaintenanceContext, StateArguments, Task<bool>>? RestoreCluster { get; init; }

    /// <summary>Runs compat apply, which needs the seed's code.</summary>
    public Func<MaintenanceContext, ApplyOptions, Task>? Apply { get; init; }

    /// <summary>Declares the commands that are no tools, by name, for completion. The broker is "start".</summary>
    public Func<Dictionary<string, Command>>? DeclareOtherCommands { get; init; }

    /// <summary>Signals Ctrl+C.</summary>
    public CancellationToken Interrupted { get; init; }
}
