using Compat.Tools.Framework;

namespace Compat.Tools.Shell;

/// <summary><c>compat links</c>.</summary>
internal static class LinksTool
{
    // Marks the scripts that a later run may replace.
    private const string Mark = "Created by compat links.";

    public static Command Declare() => new(Dialect.Jopt, "Creates kafka-topics, kafka-topics.sh and the other names of Kafka's tools in a directory.", RunAsync)
    {
        Words = "DIRECTORY",
        HelpExitCode = 0,
        Version = null,
        Options = [Option.Value("target", "FILE", "the program that the links point to; default: this one")],
    };

    /// <summary>A word for sh, bash, zsh or fish.</summary>
    public static string Quote(string word) => $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    private static Task<int> RunAsync(ToolRun run)
    {
        string directory = run.Arguments.Words is [{ Length: > 0 } only] ? only : throw new UsageException("compat links needs one directory, such as ~/.local/bin.");
        IReadOnlyList<string> program = run.Arguments.Text("target") is { } target ? [target] : run.Context.Program;
        string[] suffixes = OperatingSystem.IsWindows() ? [".bat"] : ["", ".sh"];
        int created = 0, kept = 0;
        foreach (Tool tool in ToolList.All().Where(tool => tool.IsKafkaTool))
        {
            foreach (string path in suffixes.Select(suffix => Path.Combine(directory, tool.Program + suffix)))
            {
                if (IsForeign(run.Files, path, program[0]))
                {
                    run.Error.WriteLine($"{path} belongs to another program and was not replaced.");
                    kept++;
                    continue;
                }

                Create(run.Files, path, program, tool.Name);
                created++;
            }
        }

        run.Out.WriteLine($"Created {created} commands in {run.Files.FullPath(directory)}.");
        return Task.FromResult(kept == 0 ? 0 : 1);
    }

    private static bool IsForeign(ToolFiles files, string path, string program) => files.LinkTarget(path) is { } target
        ? target != program && Path.GetFileName(target) != "compat"
        : files.DirectoryExists(path) || (files.Exists(path) && !files.ReadText(path).Contains(Mark, StringComparison.Ordinal));

    private static void Create(ToolFiles files, string path, IReadOnlyList<string> program, string tool)
    {
        // Writing through an old link would overwrite its target.
        files.Delete(path);
        if (OperatingSystem.IsWindows())
        {
            files.WriteText(path, $"@rem {Mark}\r\n@{string.Join(' ', program.Select(word => $"\"{word.Replace("%", "%%", StringComparison.Ordinal)}\""))} {tool} %*\r\n");
        }
        else if (program is [var file])
        {
            files.Link(path, file);
        }
        else
        {
            // A link to dotnet would not name the assembly.
            files.WriteText(path, $"#!/bin/sh\n# {Mark}\nexec {string.Join(' ', program.Select(Quote))} {tool} \"$@\"\n");
            files.MakeExecutable(path);
        }
    }
}
