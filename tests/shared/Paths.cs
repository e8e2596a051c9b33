using System.Runtime.CompilerServices;

namespace Compat.Tests;

/// <summary>Where tests find files.</summary>
internal static class Paths
{
    /// <summary>The root of the repository.</summary>
    public static string Repository { get; } = Path.GetFullPath(Path.Combine(SourceFolder(), "..", ".."));

    /// <summary>The sources of the client drivers; the interpreted ones run from there.</summary>
    public static string Drivers => Path.Combine(Repository, "tests", "compat", "clients");

    /// <summary>The folder of the test assembly.</summary>
    public static string Output => AppContext.BaseDirectory;

    /// <summary>The folder of the calling source file.</summary>
    public static string SourceFolder([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
