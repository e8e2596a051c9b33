using System.ComponentModel;
using System.Diagnostics;

namespace Compat.Architecture.Tests;

/// <summary>The checked-out repository.</summary>
internal static class Repository
{
    private static readonly string[] GeneratedFolders = ["bin", "obj", "artifacts", "node_modules", "TestResults", ".git", ".vs", ".idea"];

    public static string Root => Paths.Repository;

    public static string PathOf(string relativePath) => Path.Combine(Root, relativePath);

    /// <summary>Paths relative to the root, with forward slashes, of every file that a commit would hold.</summary>
    public static IReadOnlyList<string> Files { get; } = ListFiles();

    public static IEnumerable<string> FilesUnder(string folder, string extension) =>
        Files.Where(path => path.StartsWith(folder + "/", StringComparison.Ordinal) && path.EndsWith(extension, StringComparison.Ordinal));

    /// <summary>The product's projects by folder name: Wire, Log and so on.</summary>
    public static IReadOnlyList<string> SourceProjects { get; } =
        [.. Directory.GetDirectories(PathOf("src")).Select(Path.GetFileName).OfType<string>()
            .Where(name => File.Exists(PathOf($"src/{name}/{name}.csproj"))).Order(StringComparer.Ordinal)];

    public static IEnumerable<(int Line, string Text)> LinesOf(string path) =>
        File.ReadLines(PathOf(path)).Select((text, index) => (index + 1, text));

    /// <summary>
    /// What git tracks or would track. A source archive without git falls back to the files on disk.
    /// </summary>
    private static List<string> ListFiles()
    {
        IEnumerable<string> paths = GitFiles()
            ?? Directory.EnumerateFiles(Root, "*", SearchOption.AllDirectories)
                .Select(path => Path.GetRelativePath(Root, path).Replace('\\', '/'));
        return [.. paths.Where(IsOurs).Where(path => File.Exists(PathOf(path))).Distinct().Order(StringComparer.Ordinal)];
    }

    private static bool IsOurs(string path) => !path.Split('/').Any(GeneratedFolders.Contains);

    /// <summary>Null if this is no clone, git is not installed, or git refuses a clone that belongs to another user.</summary>
    private static string[]? GitFiles()
    {
        if (!Path.Exists(PathOf(".git")) || !Programs.IsInstalled("git"))
        {
            return null;
        }

        ProcessStartInfo start = new("git")
        {
            WorkingDirectory = Root,
            RedirectStandardOutput = true,
            ArgumentList = { "ls-files", "--cached", "--others", "--exclude-standard", "-z" },
        };
        try
        {
            using Process git = Process.Start(start)!;
            string output = git.StandardOutput.ReadToEnd();
            git.WaitForExit();
            return git.ExitCode == 0 ? output.Split('\0', StringSplitOptions.RemoveEmptyEntries) : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
