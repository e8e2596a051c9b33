using System.Reflection;
using System.Text.RegularExpressions;

namespace Compat.Architecture.Tests;

/// <summary>Holds the order of the folders: by what the compiler made of the code, and by the names in it, because constants leave no trace there.</summary>
public class FolderTests
{
    private const string Remedy =
        "Move the code to the higher of the two folders, or let the lower one declare what it needs and the higher one give it. Folders.cs has the order.";

    [Fact]
    public void Every_folder_has_a_place_in_the_layers() =>
        Assert.Equal(
            Folders.MayUse.Keys.Order(StringComparer.Ordinal),
            Files().Select(file => file.Folder).Distinct().Order(StringComparer.Ordinal));

    [Fact]
    public void Folders_are_layers()
    {
        List<string> below = [];
        foreach ((string folder, string[] mayUse) in Folders.MayUse)
        {
            Rule.Holds(mayUse.Except(below), $"Folders.MayUse lists the lowest folder first, and {folder} may use only what stands before it.");
            below.Add(folder);
        }
    }

    [Fact]
    public void Every_file_declares_the_namespace_of_its_folder() =>
        Rule.Holds(
            Files().Where(file => file.Path != Layers.NamedByUsers && !Repository.LinesOf(file.Path).Any(line => IsOrIsIn(line.Text.TrimEnd(';'), $"namespace {Folders.Namespace}.{file.Folder}"))).Select(file => file.Path),
            $"The namespace of a file in {Folders.Project}/Transport begins with {Folders.Namespace}.Transport.");

    [Fact]
    public void Compiled_code_uses_only_folders_below_its_own()
    {
        List<string> offences = [];
        foreach (Type type in Assembly.Load(Layers.AssemblyNameOf(Path.GetFileName(Folders.Project))).GetTypes())
        {
            if (FolderOf(type) is { } folder)
            {
                offences.AddRange(CompiledUses.Of(type)
                    .Where(use => FolderOf(use) is { } used && used != folder && !Folders.MayUse[folder].Contains(used))
                    .Select(use => $"{(type.DeclaringType ?? type).FullName} uses {use.FullName}"));
            }
        }

        Rule.Holds(offences.Distinct(), Remedy);
    }

    [Fact]
    public void Code_names_only_folders_below_its_own()
    {
        // In these namespaces Transport.Frame is a whole name. Compat.Platform is a project, not the folder.
        Regex names = new($@"(?<![\w.])(?:(?:Compat\.)?Brokers\.)?({string.Join('|', Folders.MayUse.Keys)})(?:\.[A-Z]|;)");
        List<string> offences = [];
        foreach ((string path, string folder) in Files())
        {
            offences.AddRange(Repository.LinesOf(path)
                .Where(line => !line.Text.TrimStart().StartsWith("//", StringComparison.Ordinal)
                    && names.Matches(line.Text).Select(match => match.Groups[1].Value).Any(used => used != folder && !Folders.MayUse[folder].Contains(used)))
                .Select(line => $"{path}:{line.Line}: {line.Text.Trim()}"));
        }

        Rule.Holds(offences, Remedy);
    }

    private static IEnumerable<(string Path, string Folder)> Files() =>
        Repository.FilesUnder(Folders.Project, ".cs").Select(path => (path, path.Split('/'))).Where(file => file.Item2.Length > 3).Select(file => (file.path, file.Item2[2]));

    private static string? FolderOf(Type type) =>
        type.Namespace?.StartsWith(Folders.Namespace + ".", StringComparison.Ordinal) == true ? type.Namespace[(Folders.Namespace.Length + 1)..].Split('.')[0] : null;

    private static bool IsOrIsIn(string declared, string expected) => declared == expected || declared.StartsWith(expected + ".", StringComparison.Ordinal);
}
