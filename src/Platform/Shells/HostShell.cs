namespace Compat.Platform.Shells;

/// <summary>What the shells of this system expect.</summary>
public static class HostShell
{
    /// <summary>Whether scripts run in /bin/sh. Otherwise they are batch files.</summary>
    public static bool IsPosix => !OperatingSystem.IsWindows();

    /// <summary>The keys that end typed input.</summary>
    public static string EndOfInputKeys => IsPosix ? "Ctrl+D" : "Ctrl+Z";

    /// <summary>One argument of a command that the user may paste.</summary>
    public static string Quote(string word) => IsPosix ? ShellQuoting.ForSh(word) : ShellQuoting.ForWindows(word);
}
