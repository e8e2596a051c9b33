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

    /// <summary>A path for a properties file, in which a backslash would start an escape sequence.</summary>
    public static string WithSlashes(string path) => path.Replace(Path.DirectorySeparatorChar, '/');

    /// <summary>A path or message without the current drive and backslashes of Windows, for a comparison with a path such as /data.</summary>
    public static string AsUnix(string text) => WithSlashes(text.Replace(Path.GetFullPath("/"), "/", StringComparison.Ordinal));

    /// <summary>The folder of the calling source file.</summary>
    public static string SourceFolder([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
