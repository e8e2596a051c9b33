using Compat.Platform.Shells;
using Compat.Tools.Framework;

namespace Compat.Tools.Shell;

/// <summary><c>compat completion</c>. Each script passes the line up to the cursor back to this tool, and falls back to file names.</summary>
internal static class CompletionTool
{
    public static Command Declare() => new(Dialect.Own, "Prints a completion script for bash, zsh, fish or powershell.", RunAsync)
    {
        Words = "SHELL",
        Options = [Option.Value("line", "TEXT", "print the completions of the last word of this command line; the scripts use it")],
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        if (run.Arguments.Text("line") is { } line)
        {
            run.Out.Print(string.Concat((await Candidates.OfAsync(run, line)).Select(word => word + "\n")));
            return 0;
        }

        string[] names = ["compat", .. ToolList.All().Where(tool => tool.IsKafkaTool).SelectMany(tool => new[] { tool.Program, $"{tool.Program}.sh" })];
        string program = string.Join(' ', run.Context.Program.Select(ShellQuoting.ForShScript));
        string script = run.Arguments.Words switch
        {
            ["bash"] => Bash(program, string.Join(' ', names)),
            ["zsh"] => Zsh(program, string.Join(' ', names)),
            ["fish"] => Fish(string.Join(' ', run.Context.Program.Select(ShellQuoting.ForFish)), string.Join(' ', names)),
            ["powershell"] => PowerShell(run.Context.Program, names.Select(name => name.Replace(".sh", ".bat", StringComparison.Ordinal))),
            _ => throw new UsageException("needs one of bash, zsh, fish and powershell."),
        };

        // The scripts have the line endings of this source file, and bash cannot parse CRLF.
        run.Out.WriteLine(script.Replace("\r\n", "\n", StringComparison.Ordinal));
        return 0;
    }

    // Bash replaces only the part of a word after the last = or colon.
    private static string Bash(string program, string names) => $$"""
        _compat() {
            local line=${COMP_LINE:0:COMP_POINT} word
            local kept=${line##* }
            kept=${kept%"$2"}
            COMPREPLY=()
            while IFS= read -r word; do
                [ -n "$word" ] && COMPREPLY+=("${word#"$kept"}")
            done <<< "$({{program}} completion --line "$line" 2>/dev/null)"
            return 0
        }
        complete -o default -F _compat {{names}}
        """;

    private static string Zsh(string program, string names) => $$"""
        _compat() {
            local -a found
            found=(${(f)"$({{program}} completion --line "${(j: :)words[1,CURRENT-1]} $PREFIX" 2>/dev/null)"})
            if (( $#found )); then compadd -- $found; else _files; fi
        }
        (( $+functions[compdef] )) || { autoload -Uz compinit && compinit }
        compdef _compat {{names}}
        """;

    private static string Fish(string program, string names) => $$"""
        function __compat_candidates
            set -l found ({{program}} completion --line (commandline -cp | string join ' ') 2>/dev/null)
            if set -q found[1]; printf '%s\n' $found; else; __fish_complete_path (commandline -ct); end
        end
        for name in {{names}}
            complete -c $name -f -a '(__compat_candidates)'
        end
        """;

    private static string PowerShell(IEnumerable<string> program, IEnumerable<string> names) => $$"""
        Register-ArgumentCompleter -Native -CommandName {{string.Join(", ", names)}} -ScriptBlock {
            param($word, $ast, $position)
            $length = $position - $ast.Extent.StartOffset
            $line = $ast.Extent.Text.PadRight($length).Substring(0, $length)
            & {{string.Join(' ', program.Select(ShellQuoting.ForPowerShellScript))}} completion --line $line 2>$null
        }
        """;
}
