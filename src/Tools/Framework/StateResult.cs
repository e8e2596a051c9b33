namespace Compat.Tools.Framework;

/// <summary>The result of <see cref="ToolContext.SaveOrRestore"/>.</summary>
/// <param name="Summary">What was done.</param>
/// <param name="Warnings">Lines for the user.</param>
/// <param name="IsPartial">Whether a restore leaves out a part of the file, which the warnings name.</param>
public sealed record StateResult(string Summary, IReadOnlyList<string> Warnings, bool IsPartial)
{
    /// <summary>The address of a cluster that is not one process of this machine. Nothing was done then.</summary>
    public string? ClusterAddress { get; init; }
}
