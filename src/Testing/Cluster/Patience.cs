using System.Runtime.CompilerServices;
using Compat.Client.Cluster;
using Compat.Platform.Processes;

namespace Compat.Testing.Cluster;

/// <summary>The timeout of a test's wait. The default is long because the machine may be busy, and only a failing test waits that long.</summary>
internal sealed class Patience
{
    public static readonly TimeSpan Default = TimeSpan.FromSeconds(30);

    /// <summary>How long a poll may continue after the timeout. It is long because a slow poll can still succeed.</summary>
    public static readonly TimeSpan PollLimit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private readonly TimeSpan _within;
    private readonly TimeProvider _time;
    private readonly TimeProvider _pollTime;
    private readonly long _start;
    private readonly PredicateBreaks? _breaks = PredicateBreaks.Current;
    private readonly TimeSpan _earlierBreaks;

    /// <summary>Starts the timeout.</summary>
    /// <param name="within">The timeout; <see cref="Timeout.InfiniteTimeSpan"/> for none, and null for <see cref="Default"/>.</param>
    /// <param name="time">The clock; null for the running time.</param>
    public Patience(TimeSpan? within, TimeProvider? time = null)
    {
        _time = time ?? HostMachine.RunningTime;

        // Polls continue while another fixture's breakpoint holds the running time.
        _pollTime = time ?? HostMachine.Time;
        _start = _time.GetTimestamp();
        _earlierBreaks = _breaks?.Total ?? TimeSpan.Zero;
        _within = within ?? Default;
        if (_within != Timeout.InfiniteTimeSpan)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(_within, TimeSpan.Zero, nameof(within));
        }
    }

    private TimeSpan Breaks => (_breaks?.Total ?? TimeSpan.Zero) - _earlierBreaks;

    private bool IsOver => _within != Timeout.InfiniteTimeSpan && _time.GetElapsedTime(_start) - Breaks >= _within;

    /// <summary>Retries an attempt until it succeeds, for example after an election.</summary>
    /// <param name="attempt">Returns null on success, and otherwise the problem.</param>
    /// <param name="what">Names the wait if an attempt hangs.</param>
    /// <exception cref="TimeoutException">No attempt succeeded in time.</exception>
    public static async Task RetryAsync(Func<Task<string?>> attempt, [CallerMemberName] string what = "")
    {
        string? problem = null;
        if (!await new Patience(null).UntilAsync(async () => (problem = await TryAsync(attempt)) is null, what))
        {
            throw new TimeoutException(problem);
        }
    }

    /// <summary>Polls a condition; false if the time is up first. The last poll starts after that time, so that a busy machine fails no test.</summary>
    /// <exception cref="TimeoutException">A poll has not returned long after the timeout.</exception>
    public async Task<bool> UntilAsync(Func<Task<bool>> condition, [CallerMemberName] string what = "")
    {
        while (true)
        {
            bool isLast = IsOver;
            bool isMet = await AwaitPollAsync(condition(), what);
            if (isMet || isLast)
            {
                return isMet;
            }

            await Task.Delay(Pause, _pollTime);
        }
    }

    /// <inheritdoc/>
    public override string ToString() => $"within {_within.TotalSeconds:0.###} s";

    private async Task<bool> AwaitPollAsync(Task<bool> poll, string what)
    {
        while (!poll.IsCompleted)
        {
            bool isLast = IsOver;
            TimeSpan breaks = Breaks;
            await ((Task)poll).WaitAsync(isLast ? PollLimit : Default, _time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            if (isLast && !poll.IsCompleted && Breaks == breaks)
            {
                throw new TimeoutException($"A check did not return {this}, nor {PollLimit.TotalSeconds:0} s later: {what}");
            }
        }

        return await poll;
    }

    // A broker that does not answer may have been killed a moment ago.
    private static async Task<string?> TryAsync(Func<Task<string?>> attempt)
    {
        try
        {
            return await attempt();
        }
        catch (KafkaException e)
        {
            return e.Message;
        }
    }
}
