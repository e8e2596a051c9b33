using Compat.Checking.Histories;
using Compat.Checking.Setup;
using Compat.Platform.Processes;

namespace Compat.Checking.Applications;

/// <summary>The application's processes, one instance at a time. Only the run's own flow uses it.</summary>
internal sealed class Application(ChildCommand command, Timeline timeline, CancellationToken cancellation) : IAsyncDisposable
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan IgnoredAfter = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LastOutput = TimeSpan.FromSeconds(1);

    // In a container without an init process, children that have ended stay in their group forever.
    private static readonly TimeSpan OrphanLimit = TimeSpan.FromSeconds(3);

    private ProcessTree? _process;
    private Task _reading = Task.CompletedTask;
    private bool _isStopForced;

    public CapturedText Log { get; } = new();

    /// <summary>Whether an instance was started and has not been removed.</summary>
    public bool IsStarted => _process is not null;

    public bool HasExited => _process is { Exited.IsCompleted: true };

    /// <summary>Why the last stop did not run the shutdown code as SIGTERM would; null if it did.</summary>
    public string? StopProblem { get; private set; }

    /// <summary>Whether every process must be asked to stop, because the first one ignores the request. Null until that is known.</summary>
    public bool? NeedsGroupSignal { get; set; }

    public void Start()
    {
        StopProblem = null;
        _isStopForced = false;
        _process = ProcessTree.Start(command with { Streams = ChildStreams.Captured });
        Note("The application was started.");
        _reading = Task.WhenAll(Log.ReadAsync(_process.Output), Log.ReadAsync(_process.Error));
    }

    public void Terminate()
    {
        bool isRequested = NeedsGroupSignal == true && _process?.TryRequestStopOfAll() == true;
        _isStopForced = !isRequested && _process?.TryRequestStop() == false;
        if (_isStopForced)
        {
            _process?.Signal(ChildSignal.Kill);
            StopProblem = $"The application could not be sent {ProcessTree.StopRequestName}, and was killed.";
            Note(StopProblem);
            return;
        }

        Note($"The application was sent {ProcessTree.StopRequestName}.");
    }

    /// <summary>Passes <see cref="Terminate"/> on to the children of a launcher that has exited. Returns whether there were any.</summary>
    public bool ForwardStop() => _process?.ForwardStopRequest() == true;

    /// <summary>Waits for the end after <see cref="Terminate"/>. Returns false if it needed a kill.</summary>
    public async Task<bool> WaitForStopAsync(TimeSpan limit, Func<bool> isConnected)
    {
        TimeSpan deadline = timeline.Now + limit;
        TimeSpan ignoredAt = timeline.Now + IgnoredAfter;
        TimeSpan lastAlive = timeline.Now;

        // A launcher such as npm exits before its child has finished.
        while (_process is not null && (!HasExited || _process.HasProcesses))
        {
            ForwardStop();
            if (NeedsGroupSignal is null && timeline.Now > ignoredAt)
            {
                NeedsGroupSignal = _process.TryRequestStopOfAll();
            }

            if (!HasExited || !_reading.IsCompleted || isConnected())
            {
                lastAlive = timeline.Now;
            }
            else if (timeline.Now - lastAlive > OrphanLimit)
            {
                break;
            }

            if (timeline.Now > deadline)
            {
                Note($"The application did not stop within {Wording.Seconds(limit)}, and was killed.");
                await KillAsync();
                return false;
            }

            await Task.Delay(Poll, HostMachine.Time, cancellation);
        }

        if (_process is { HasDiedOfControlC: true })
        {
            StopProblem = "The application did not handle Ctrl+C, which replaces SIGTERM on Windows. Handle SIGINT like SIGTERM.";
        }

        await RemoveExitedAsync();
        return !_isStopForced;
    }

    /// <summary>Records the exit, and kills the processes that the instance has left. Returns the exit code.</summary>
    public async Task<int> RemoveExitedAsync()
    {
        if (_process is null)
        {
            return 0;
        }

        int exitCode = await _process.Exited;
        await KillAsync();
        Note($"The application exited with {exitCode}.");
        return exitCode;
    }

    public async Task KillAsync()
    {
        if (_process is not { } process)
        {
            return;
        }

        _process = null;
        process.Signal(ChildSignal.Kill);
        await _reading.WaitAsync(LastOutput, HostMachine.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await process.DisposeAsync();
    }

    public ValueTask DisposeAsync() => new(KillAsync());

    private void Note(string text)
    {
        timeline.Add(StepKind.Process, text);
        Log.Append($"[compat check, {Wording.Seconds(timeline.Now)}] {text}\n");
    }
}
