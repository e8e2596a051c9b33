using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;

namespace Compat.Tests;

/// <summary>A process of the test's own, with its output lines, ended by its id and never by its name.</summary>
internal sealed class ChildProcess : IDisposable
{
    private const int Sigint = 2;
    private const int Sigalrm = 14;
    private const int Sigterm = 15;
    private const int MostErrorLines = 200;

    private static readonly int Sigcont = OperatingSystem.IsLinux() ? 18 : 19;
    private static readonly int Sigstop = OperatingSystem.IsLinux() ? 19 : 17;

    // The default on Windows is the console's code page.
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false);

    // A surviving child of the process can keep its streams open.
    private static readonly TimeSpan LastOutputLimit = TimeSpan.FromSeconds(5);

    // Some commands are whole builds.
    private static readonly TimeSpan RunLimit = TimeSpan.FromMinutes(14);

    private readonly Process _process;
    private readonly TaskCompletionSource _outputEnd = new();
    private readonly TaskCompletionSource _errorEnd = new();
    private readonly Queue<string> _errorLines = [];
    private IEnumerable<string> _watchedOutput = [];

    private ChildProcess(Process process) => _process = process;

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    public int ExitCode => _process.ExitCode;

    /// <summary>The last lines of standard error, for the message of a failing test.</summary>
    public string ErrorText => string.Join('\n', ErrorLines);

    /// <summary>The last lines of standard error.</summary>
    public IReadOnlyList<string> ErrorLines
    {
        get
        {
            lock (_errorLines)
            {
                return [.. _errorLines];
            }
        }
    }

    /// <summary>Whether it runs, how much of the processors it has had, and what it said; a process that waits tells itself from one that is starved.</summary>
    public string Evidence
    {
        get
        {
            string state = _process.HasExited ? $"exited with {_process.ExitCode}" : $"runs and has had {_process.TotalProcessorTime.TotalSeconds:0.0} s of the processors";
            return $"process {_process.Id} {state}; its log:\n{ErrorText}";
        }
    }

    public StreamWriter Input => _process.StandardInput;

    public static ChildProcess Start(string file, IEnumerable<string> arguments, Action<string>? onLine = null, IReadOnlyDictionary<string, string>? environment = null) =>
        Start(Describe(file, arguments, environment), onLine);

    /// <summary>Runs a tool to its end; null when it cannot be started.</summary>
    public static async Task<(int ExitCode, string Output, string Error)?> RunAsync(string file, IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment = null)
    {
        try
        {
            return await RunAsync(Describe(file, arguments, environment));
        }
        catch (Win32Exception)
        {
            return null;
        }
    }

    /// <summary>Runs a command of the SDK in a folder and returns its output. The test fails if the command fails.</summary>
    public static async Task<string> DotnetAsync(string folder, string[] arguments, IReadOnlyDictionary<string, string>? environment = null)
    {
        ProcessStartInfo start = Describe("dotnet", arguments, environment);
        start.WorkingDirectory = folder;

        // The settings of the test command that runs this test do not apply to another command.
        foreach (string name in start.Environment.Keys.Where(name => name.StartsWith("MSBUILD", StringComparison.OrdinalIgnoreCase) || name.StartsWith("VSTEST", StringComparison.OrdinalIgnoreCase)).ToArray())
        {
            start.Environment.Remove(name);
        }

        // No process of the build may outlive the test.
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";

        (int exitCode, string output, string error) = await RunAsync(start);
        Assert.True(exitCode == 0, $"dotnet {string.Join(' ', arguments)}: {exitCode}\n{output}\n{error}");
        return output;
    }

    /// <summary>Makes every wait of the current test or fixture fail at once if the process exits, until the test ends it or awaits its exit.</summary>
    /// <param name="output">The collection that receives its standard output, for the failure's message.</param>
    public ChildProcess Watch(IEnumerable<string>? output = null)
    {
        _watchedOutput = output ?? [];
        WatchedProcesses.Add(this);
        return this;
    }

    /// <summary>Reads the remaining output of a process that has exited, and returns its exit code and log as text.</summary>
    public async Task<string> DescribeExitAsync()
    {
        await WaitForExitAsync(LastOutputLimit);
        return $"{Evidence}\n{string.Join('\n', _watchedOutput.TakeLast(MostErrorLines))}";
    }

    /// <summary>kill -9: nothing of the process runs again.</summary>
    public void Kill()
    {
        WatchedProcesses.Remove(this);
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        if (!_process.WaitForExit(Wait.Limit))
        {
            Assert.Fail($"kill -9 did not end {_process.StartInfo.FileName}: {Evidence}");
        }

        Task.WaitAll([_outputEnd.Task, _errorEnd.Task], LastOutputLimit);
    }

    public void Terminate() => EndWith(Sigterm);

    /// <summary>Ctrl+C. To a program of Windows wine passes no other signal on.</summary>
    public void Interrupt() => EndWith(Sigint);

    /// <summary>SIGALRM: the broker does not handle it and ends at once. Unlike after kill -9, valgrind still writes its results.</summary>
    public void EndWithoutShutdown() => EndWith(Sigalrm);

    /// <summary>SIGSTOP: it runs no more, and its connections stay as they are.</summary>
    public void Suspend() => Signal(Sigstop);

    /// <summary>SIGCONT.</summary>
    public void Resume() => Signal(Sigcont);

    public Task<bool> ExitsWithinAsync(TimeSpan limit)
    {
        WatchedProcesses.Remove(this);
        return WaitForExitAsync(limit);
    }

    public void Dispose()
    {
        Kill();
        _process.Dispose();
    }

    private static ProcessStartInfo Describe(string file, IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment)
    {
        ProcessStartInfo start = new(file, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardInputEncoding = Utf8,
            StandardOutputEncoding = Utf8,
            StandardErrorEncoding = Utf8,
        };
        foreach ((string name, string value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value;
        }

        return start;
    }

    private static ChildProcess Start(ProcessStartInfo start, Action<string>? onLine)
    {
        Process process = Process.Start(start) ?? throw new InvalidOperationException($"{start.FileName} did not start");
        ChildProcess child = new(process);
        InternalErrorLines output = new();
        InternalErrorLines errors = new();
        process.OutputDataReceived += (_, line) => output.Read(line.Data);
        process.ErrorDataReceived += (_, line) => errors.Read(line.Data);
        process.OutputDataReceived += (_, line) =>
        {
            if (line.Data is { } text)
            {
                onLine?.Invoke(text);
                return;
            }

            child._outputEnd.TrySetResult();
        };
        process.ErrorDataReceived += (_, line) => child.KeepErrorLine(line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return child;
    }

    private static async Task<(int ExitCode, string Output, string Error)> RunAsync(ProcessStartInfo start)
    {
        List<string> lines = [];
        using ChildProcess child = Start(start, lines.Add);
        child.Input.Close();
        if (!await child.WaitForExitAsync(RunLimit))
        {
            Assert.Fail($"{start.FileName} {string.Join(' ', start.ArgumentList)} did not exit and close its output within {RunLimit}: {child.Evidence}");
        }

        return (child.ExitCode, string.Join('\n', lines), child.ErrorText);
    }

    private async Task<bool> WaitForExitAsync(TimeSpan limit)
    {
        using CancellationTokenSource timeout = new(limit);
        try
        {
            await _process.WaitForExitAsync(timeout.Token);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private void EndWith(int signal)
    {
        WatchedProcesses.Remove(this);
        Signal(signal);
    }

    private void Signal(int signal)
    {
        SystemFeatures.RequireSignals();
        Assert.Equal(0, SendSignal(_process.Id, signal));
    }

    private void KeepErrorLine(string? line)
    {
        if (line is null)
        {
            _errorEnd.TrySetResult();
            return;
        }

        lock (_errorLines)
        {
            _errorLines.Enqueue(line);
            if (_errorLines.Count > MostErrorLines)
            {
                _errorLines.Dequeue();
            }
        }
    }

    // LibraryImport would need unsafe code in every test project.
    [DllImport("libc", EntryPoint = "kill")]
    private static extern int SendSignal(int processId, int signal);
}
