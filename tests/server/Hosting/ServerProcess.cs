using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Compat.Server.Tests.Hosting;

/// <summary>The built server as a process, with any command line.</summary>
internal sealed partial class ServerProcess : IDisposable
{
    private readonly ConcurrentQueue<string> _output = [];
    private readonly ChildProcess _process;

    private ServerProcess(string[] command, IReadOnlyDictionary<string, string>? environment) =>
        _process = ChildProcess.Start(command[0], command[1..], _output.Enqueue, environment);

    public int Id => _process.Id;

    public int ExitCode => _process.ExitCode;

    /// <summary>What it has written so far, warnings included.</summary>
    public IReadOnlyList<string> Output => [.. _output];

    public IReadOnlyList<string> Errors => _process.ErrorLines;

    /// <summary>The line that says that it is ready.</summary>
    public string ReadyLine => Output.First(line => line.Contains(" is ready on ", StringComparison.Ordinal));

    /// <summary>The port of the first listener, as the start-up line says it.</summary>
    public int Port => int.Parse(Address().Match(ReadyLine).Groups[1].Value, CultureInfo.InvariantCulture);

    private string Evidence => $"the process said:\n{string.Join('\n', Output)}\n{_process.Evidence}";

    public static ServerProcess Start(IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment = null, int? maxOpenFiles = null)
    {
        Assert.SkipWhen(maxOpenFiles is not null && OperatingSystem.IsWindows(), "Windows has no limit of open files.");
        string[] limit = maxOpenFiles is null ? [] : ["sh", "-c", $"ulimit -n {maxOpenFiles} && exec \"$@\"", "sh"];
        return new ServerProcess([.. limit, .. Programs.WithDefaultSignals, "dotnet", Path.Combine(Paths.Output, "compat.dll"), .. arguments], environment);
    }

    /// <summary>Runs a line of bash on Linux, in which "$@" is the program.</summary>
    public static ServerProcess StartInShell(string line)
    {
        Programs.RequireShell("bash");
        return new([.. Programs.WithDefaultSignals, "bash", "-c", line, "bash", "dotnet", Path.Combine(Paths.Output, "compat.dll")], null);
    }

    /// <summary>Writes to its standard input.</summary>
    public void Type(string text)
    {
        _process.Input.Write(text);
        _process.Input.Flush();
    }

    /// <summary>Starts a broker and waits until it is ready.</summary>
    public static async Task<ServerProcess> StartReadyAsync(params string[] arguments)
    {
        ServerProcess process = Start(arguments);
        await process.UntilAsync(() => process.Output.Any(line => line.Contains(" is ready on ", StringComparison.Ordinal)), "a start-up line");
        return process;
    }

    /// <summary>Waits for a condition on the output. The test fails at once if the process ends without meeting it.</summary>
    public async Task UntilAsync(Func<bool> condition, string what)
    {
        await Wait.UntilAsync(() => condition() || _process.HasExited, () => $"{what}; {Evidence}");
        if (_process.HasExited)
        {
            // This reads the rest of its output.
            await ExitAsync();
            Assert.True(condition(), $"no {what}; {Evidence}");
        }
    }

    /// <summary>Sends a signal, such as TERM. It uses the shell's kill, because minimal systems lack the program.</summary>
    public async Task SignalAsync(string name)
    {
        SystemFeatures.RequireSignals();
        Assert.Equal(0, (await ChildProcess.RunAsync("sh", ["-c", $"kill -{name} {Id}"]))?.ExitCode);
    }

    /// <summary>Waits for the end of the process and returns its exit code.</summary>
    public async Task<int> ExitAsync(TimeSpan? limit = null)
    {
        Assert.True(await _process.ExitsWithinAsync(limit ?? Eventually.Patience), $"no exit; {Evidence}");
        return ExitCode;
    }

    public void Dispose() => _process.Dispose();

    [GeneratedRegex(@"ready on \w+://[^ ,]*:([0-9]+)")]
    private static partial Regex Address();
}
