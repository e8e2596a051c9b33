namespace Compat.Platform.Processes;

/// <summary>The folder in which the user's programs keep their data.</summary>
/// <param name="variables">The environment variables.</param>
/// <param name="systemFolder">The folder that the system provides; empty if there is none.</param>
public sealed class DataHome(IReadOnlyDictionary<string, string> variables, string systemFolder)
{
    /// <summary>This program's folder in the data home.</summary>
    internal const string ProgramFolder = "compat";

    private const string Variable = "XDG_DATA_HOME";

    /// <summary>The folder of XDG_DATA_HOME, or else the system's. The XDG specification ignores a relative path.</summary>
    public string Folder => variables.GetValueOrDefault(Variable) is { } named && Path.IsPathRooted(named) ? named : systemFolder;

    /// <summary>
    /// A warning if the variable hides data in the system's folder; otherwise null. Versions up to 0.4.0 ignored the variable on macOS
    /// and Windows. That data is never opened, because tests set the variable to protect it.
    /// </summary>
    public string? DescribeUnusedData(Func<string, bool> exists)
    {
        if (systemFolder.Length == 0 || Folder == systemFolder)
        {
            return null;
        }

        string former = Path.GetFullPath(Path.Combine(systemFolder, ProgramFolder));
        string current = Path.GetFullPath(Path.Combine(Folder, ProgramFolder));
        if (former.Equals(current, StringComparison.OrdinalIgnoreCase) || !exists(former))
        {
            return null;
        }

        return $"The data in {former} is not used, because {Variable} is set. Versions up to 0.4.0 ignored that variable on this system. "
            + $"To use that data, unset the variable, or stop the broker and put that folder in the place of {current}";
    }
}
