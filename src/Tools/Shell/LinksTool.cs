using System.Text;
using Compat.Platform.Shells;
using Compat.Tools.Framework;

namespace Compat.Tools.Shell;

/// <summary><c>compat links</c>.</summary>
internal static class LinksTool
{
    // Marks the scripts that a later run may replace.
    private const string Mark = "Created by compat links.";

    public static Command Declare() => new(Dialect.Own, "Creates kafka-topics, kafka-topics.sh and the other names of Kafka's tools in a directory.", RunAsync)
    {
        Words = "DIRECTORY",
        Options = [Option.Value("target", "FILE", "the program that the links point to; default: this one")],
    };

    private static Task<int> RunAsync(ToolRun run)
    {
        string directory = run.Arguments.Words is [{ Length: > 0 } only] ? only : throw new UsageException("needs one directory, such as ~/.local/bin.");
        IReadOnlyList<string> program = run.Arguments.Text("target") is { } target ? [target] : run.Context.Program;
        string[] suffixes = HostShell.IsPosix ? ["", ".sh"] : [".bat"];
        if (!HostShell.IsPosix && !Ascii.IsValid(BatchFile.ForwardingLine(program, run.Files.FullPath(directory))))
        {
            run.Error.WriteLine("The program's path is not ASCII, so the commands need chcp 65001. A directory beside the program avoids that.");
        }

        List<string> created = [];
        int kept = 0;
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
                created.Add(path);
            }
        }

        if (created is [var first, ..])
        {
            run.Files.FlushLinksBeside(first);
        }

        run.Out.WriteLine($"Created {created.Count} commands in {run.Files.FullPath(directory)}.");
        return Task.FromResult(kept == 0 ? 0 : 1);
    }

    private static bool IsForeign(ToolFiles files, string path, string program) => files.LinkTarget(path) is { } target
        ? target != program && Path.GetFileName(target) != "compat"
        : files.DirectoryExists(path) || (files.Exists(path) && files.ReadBytes(path).AsSpan().IndexOf(Encoding.UTF8.GetBytes(Mark)) < 0);

    private static void Create(ToolFiles files, string path, IReadOnlyList<string> program, string tool)
    {
        // Writing through an old link would overwrite its target.
        files.Delete(path);
        if (!HostShell.IsPosix)
        {
            string line = BatchFile.ForwardingLine([.. program, tool], Path.GetDirectoryName(files.FullPath(path))!);
            files.WriteText(path, $"@rem {Mark}\r\n{line}\r\n");
        }
        else if (program is [var file])
        {
            files.Link(path, file);
        }
        else
        {
            // A link to dotnet would not name the assembly.
            files.WriteText(path, $"#!/bin/sh\n# {Mark}\nexec {string.Join(' ', program.Select(ShellQuoting.ForShScript))} {tool} \"$@\"\n");
            files.MakeExecutable(path);
        }
    }
}
