using System.Collections.Concurrent;
using Compat.Server.Tests.Hosting;

namespace Compat.Clients.Tests.Broker;

/// <summary>A broker process that starts with the same settings however often it is ended.</summary>
/// <param name="name">What a failing test calls it.</param>
/// <param name="settings">Its settings.</param>
/// <param name="binary">A published binary, or null for the build's own.</param>
internal abstract class RestartableBroker(string name, Dictionary<string, string> settings, string? binary)
{
    private readonly ConcurrentQueue<string> _lines = [];
    private ChildProcess? _process;
    private ServerProcess? _lastStart;

    public string DataDirectory => settings["log.dirs"];

    /// <summary>The executable and its first arguments, if they are not those of the product.</summary>
    public (string File, string[] Arguments)? Command { get; init; }

    /// <summary>Receives every line of its output.</summary>
    public Action<string> OnLine { get; init; } = _ => { };

    /// <summary>The id of its process while it runs.</summary>
    public int ProcessId => Process.Id;

    public bool IsRunning => _process is { HasExited: false };

    /// <summary>The line that reported its last start.</summary>
    public string StartLine => _lastStart is { IsReady: true } started ? started.ReadyLine : "";

    /// <summary>Its output since the first start.</summary>
    public IReadOnlyList<string> Lines => [.. _lines];

    public string Output => $"{string.Join('\n', Lines)}\n{_process?.ErrorText}";

    protected Dictionary<string, string> Settings => settings;

    protected ChildProcess Process => _process ?? throw new InvalidOperationException($"{name} does not run.");

    /// <summary>Starts the process and does not wait, because a node needs its quorum to become ready.</summary>
    public void Start()
    {
        _lastStart = null;
        (string file, string[] before) = Command ?? BrokerBinary.Command(binary);
        _process?.Dispose();
        _lastStart = ServerProcess.StartCommand([file, .. before, .. settings.SelectMany(setting => new[] { "--override", $"{setting.Key}={setting.Value}" })], onLine: Keep);
        _process = _lastStart.Child;
    }

    /// <summary>Waits until it is ready.</summary>
    public async Task ReadyAsync()
    {
        await Wait.UntilAsync(() => _lastStart is { IsReady: true } || !IsRunning, () => $"{name} is ready\n{Output}");
        if (_lastStart is not { IsReady: true })
        {
            Assert.Fail($"{name} has exited: {await Process.DescribeExitAsync()}\n{string.Join('\n', Lines)}");
        }

        // Another command injects faults, which may end the broker.
        if (Command is null)
        {
            Process.Watch(_lines);
        }
    }

    /// <summary>Starts the process and waits until it is ready.</summary>
    public Task StartAsync()
    {
        Start();
        return ReadyAsync();
    }

    /// <summary>kill -9.</summary>
    public void Kill()
    {
        Process.Dispose();
        _process = null;
    }

    /// <summary>Sends SIGTERM, or Ctrl+C on Windows, and returns the exit code.</summary>
    public async Task<int> StopAsync()
    {
        if (BrokerBinary.IsForWindows(binary))
        {
            Process.Interrupt();
        }
        else
        {
            Process.Terminate();
        }

        Assert.True(await Process.ExitsWithinAsync(Wait.Limit), $"{name} does not stop\n{Output}");
        int exitCode = Process.ExitCode;
        Kill();
        return exitCode;
    }

    protected void KillIfStarted() => _process?.Dispose();

    private void Keep(string line)
    {
        OnLine(line);
        _lines.Enqueue(line);
    }
}
