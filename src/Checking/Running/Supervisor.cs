using Compat.Checking.Histories;
using Compat.Checking.Setup;
using Compat.Checking.Verdicts;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Schemas.Remote;
using Compat.Text.Settings;

namespace Compat.Checking.Running;

/// <summary>
/// Keeps the application running during a run's waits, and measures the time without progress. Progress is an input that is sent, is
/// committed or reaches a place for the first time. So there is only a finite amount of it, and every wait ends.
/// </summary>
internal sealed class Supervisor(Stage stage, Baseline? baseline, Action<string> status)
{
    private const int MaxExits = 4;

    // A share group gives up on a record after five deliveries, and a partition has two poison records.
    private const int MaxExitsInShareGroup = 12;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(40);
    private static readonly TimeSpan RestartPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ReadLimit = TimeSpan.FromSeconds(3);

    private TimeSpan _activeAt;
    private int _progress;
    private int _exits;
    private bool _isStarting;

    /// <summary>The time since the last progress, input or start.</summary>
    public TimeSpan Quiet => stage.Timeline.Now - Durations.Longest(_activeAt, stage.Inputs.Sent is [.., var last] ? last.SentAt : default);

    private bool IsCrashLoop => _exits >= (stage.Client.GroupType == GroupView.Share ? MaxExitsInShareGroup : MaxExits);

    private TimeSpan StopLimit => Durations.Longest(Baseline.DefaultSettle, baseline?.Settle ?? stage.Options.Settle ?? default);

    /// <summary>Whether an exception means that a run cannot be judged, and not that this program has a bug.</summary>
    public static bool IsExpected(Exception e) => e is CheckException or KafkaException or IOException or UnauthorizedAccessException
        or TimeoutException or BrokerStartException or RegistryClientException or ConfigException;

    /// <summary>Starts the application, runs the steps, stops the application and reads its outputs.</summary>
    public async Task<History> RecordAsync(Func<Task> steps)
    {
        try
        {
            await stage.PrepareAsync();
            await new ApplicationStart(stage, baseline, status).RunAsync();
            await steps();
            status("stopping the application");
            bool isClean = await StopAsync();
            await ReadAllOutputsAsync();
            stage.Traffic.ThrowIfFailed();
            return stage.Observe() with
            {
                Client = stage.Client with { Library = stage.Client.Library?.Refine(stage.Application.Log.ToString()) },
                FatalExits = IsCrashLoop ? _exits : 0,
                IsStopForced = !isClean,
            };
        }
        catch (Exception e) when (IsExpected(e))
        {
            stage.Cancellation.ThrowIfCancellationRequested();
            await stage.Application.KillAsync();
            return stage.Observe() with { Problem = e.Message };
        }
    }

    /// <summary>Waits without a look at the outputs. False after <paramref name="limit"/> without progress, or in a crash loop.</summary>
    public Task<bool> WaitAsync(string what, TimeSpan limit, Func<bool> condition) =>
        WaitAsync(what, limit, _ => condition(), () => Task.CompletedTask);

    /// <summary>Waits, and reads the outputs meanwhile.</summary>
    public Task<bool> WatchAsync(string what, TimeSpan limit, Func<History, bool> condition) =>
        WaitAsync(what, limit, condition, () => stage.Outputs.PollAsync(stage.WrittenTopics));

    /// <summary>Starts the application again if it has ended.</summary>
    public async Task KeepRunningAsync()
    {
        stage.Traffic.ThrowIfFailed();
        if (stage.Application.HasExited)
        {
            await stage.Application.RemoveExitedAsync();
            _exits++;
            await stage.DelayAsync(RestartPause * Math.Min(_exits, MaxExits));
        }

        if (!stage.Application.IsStarted && !IsCrashLoop)
        {
            await stage.ClearInstanceAsync();
            stage.Application.Start();
            _isStarting = true;
            _activeAt = stage.Timeline.Now;
        }

        if (_isStarting && stage.IsReading)
        {
            _isStarting = false;
            _activeAt = stage.Timeline.Now;
        }
    }

    /// <summary>Forgets exits and idle time. While a fault lasts, they are not the application's failure.</summary>
    public void Forgive()
    {
        _exits = 0;
        _activeAt = stage.Timeline.Now;
    }

    public Task<bool> WaitForStopAsync() => stage.Application.WaitForStopAsync(StopLimit, () => stage.Traffic.HasConnections);

    private async Task<bool> WaitAsync(string what, TimeSpan limit, Func<History, bool> condition, Func<Task> read)
    {
        status($"waiting up to {Wording.Seconds(limit)} for {what}");
        while (true)
        {
            await KeepRunningAsync();

            // The last look starts after the limit, so that a slow look accuses nobody.
            TimeSpan allowed = _isStarting ? limit + (2 * (baseline?.StartTime ?? default)) : limit;
            bool isLast = Quiet > allowed;
            await read();
            History history = stage.Observe();
            bool hasProgressed = NoteProgress(history);
            if (condition(history))
            {
                return true;
            }

            if (IsCrashLoop || (isLast && !hasProgressed))
            {
                return false;
            }

            await stage.DelayAsync(Quiet > ReadLimit ? 4 * Poll : Poll);
        }
    }

    private bool NoteProgress(History history)
    {
        int progress = history.Inputs.Count(input => input.State != InputState.Uncommitted) + CountOutputs(history);
        if (progress <= _progress)
        {
            return false;
        }

        _progress = progress;
        Forgive();
        return true;
    }

    // An application that repeats its work after a restart is not stuck, but one that repeats it forever is.
    private static int CountOutputs(History history) =>
        history.Sightings.GroupBy(seen => $"{seen.Input} {seen.Place}").Sum(outputs => Math.Min(outputs.Count(), MaxExits));

    private async Task<bool> StopAsync()
    {
        if (stage.Application.IsStarted)
        {
            stage.Application.Terminate();
        }

        bool isClean = await WaitForStopAsync();
        await stage.ClearInstanceAsync();
        return isClean;
    }

    private async Task ReadAllOutputsAsync()
    {
        TimeSpan deadline = stage.Timeline.Now + ReadLimit;
        while (await stage.Outputs.ReadAllAsync(stage.WrittenTopics) is { } problem)
        {
            if (stage.Timeline.Now > deadline)
            {
                throw new CheckException(problem);
            }

            await stage.DelayAsync(RestartPause);
        }
    }
}
