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

    /// <summary>Looks for a file or folder in every folder above the tests, also outside the repository; null if there is none.</summary>
    public static string? FindAbove(string name)
    {
        for (DirectoryInfo? folder = new(Output); folder is not null; folder = folder.Parent)
        {
            string path = Path.Combine(folder.FullName, name);
            if (Path.Exists(path))
            {
                return path;
            }
        }

        return null;
    }
}
