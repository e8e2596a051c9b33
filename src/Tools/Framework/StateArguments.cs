using Compat.Wire.Records;

namespace Compat.Tools.Framework;

/// <summary>What <c>compat save</c> or <c>compat restore</c> does.</summary>
public enum StateAction
{
    /// <summary>Writes the state to a file.</summary>
    Save,

    /// <summary>Replaces the state with a file's.</summary>
    Replace,

    /// <summary>Adds a file's topics that are missing.</summary>
    Add,

    /// <summary>Goes back to the state before the last restore.</summary>
    Undo,
}

/// <summary>The command line of <c>compat save</c> or <c>compat restore</c>, for <see cref="ToolContext.SaveOrRestore"/>.</summary>
/// <param name="Action">What to do.</param>
/// <param name="File">The state's path; null for a standard stream, and for an undo.</param>
/// <param name="Server">The address of the running broker; null if it is not given.</param>
/// <param name="Cluster">The broker's own options, which locate its data.</param>
/// <param name="AllowsIncomplete">Whether the file, or the undo file of a restore, may lack records.</param>
public sealed record StateArguments(
    StateAction Action, string? File, string? Server, ClusterArguments Cluster, bool AllowsIncomplete)
{
    /// <summary>The compression of a save.</summary>
    public CompressionType Compression { get; init; } = CompressionType.Zstd;

    /// <summary>Whether a save includes the SCRAM credentials.</summary>
    public bool WithPasswords { get; init; }
}
