// src/Aspire compiles this file too, because its package does not contain the platform layer.
#pragma warning disable RS0030

namespace Compat.Platform.Shells;

/// <summary>Finds a program as sh or cmd.exe does.</summary>
internal sealed class ProgramSearch(bool isWindows, Func<string, string?> variable, Func<string, bool> isFile)
{
    /// <summary>The other extensions of PATHEXT, such as .js, need a file association.</summary>
    private static readonly string[] Startable = [".com", ".exe", ".bat", ".cmd"];

    public static ProgramSearch OnThisMachine => new(OperatingSystem.IsWindows(), Environment.GetEnvironmentVariable, File.Exists);

    /// <summary>The program's path, or null.</summary>
    public string? Find(string name, string currentFolder) => FoldersOf(name)
        .SelectMany(folder => FileNamesOf(name).Select(file => Path.Combine(currentFolder, folder, file)))
        .FirstOrDefault(isFile);

    private static bool IsStartable(string extension) => Startable.Contains(extension, StringComparer.OrdinalIgnoreCase);

    private IEnumerable<string> FoldersOf(string name)
    {
        if (Path.GetFileName(name) != name)
        {
            return [""];
        }

        if (!isWindows)
        {
            return ListOf("PATH");
        }

        IEnumerable<string> folders = ListOf("PATH").Select(folder => folder.Trim('"'));
        return variable("NoDefaultCurrentDirectoryInExePath") is null ? folders.Prepend("") : folders;
    }

    private IEnumerable<string> FileNamesOf(string name)
    {
        if (!isWindows || IsStartable(Path.GetExtension(name)))
        {
            return [name];
        }

        // The file without an extension, such as gradlew or npm, is the script for Unix.
        return ListOf("PATHEXT").Where(IsStartable).Select(extension => extension.ToLowerInvariant()).Union(Startable)
            .Select(extension => name + extension);
    }

    private string[] ListOf(string name) => (variable(name) ?? "").Split(isWindows ? ';' : ':', StringSplitOptions.RemoveEmptyEntries);
}
