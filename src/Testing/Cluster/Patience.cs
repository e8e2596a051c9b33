using Compat.Client.Cluster;
using Compat.Platform.Processes;

namespace Compat.Testing.Cluster;

/// <summary>The timeout of a test's wait. The default is long because the machine may be busy, and only a failing test waits that long.</summary>
internal sealed class Patience
{
    public static readonly TimeSpan Default = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private readonly TimeSpan _within;
    private readonly long _start = HostMachine.Time.GetTimestamp();

    /// <summary>Starts the timeout.</summary>
    /// <param name="within">The timeout; <see cref="Timeout.InfiniteTimeSpan"/> for none, and null for <see cref="Default"/>.</param>
    public Patience(TimeSpan? within)
    {
        _within = within ?? Default;
        if (_within != Timeout.InfiniteTimeSpan)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(_within, TimeSpan.Zero, nameof(within));
        }
    }

    private bool IsOver => _within != Timeout.InfiniteTimeSpan && HostMachine.Time.GetElapsedTime(_start) >= _within;

    /// <summary>Retries an attempt until it succeeds, for example after an election.</summary>
    /// <param name="attempt">Returns null on success, and otherwise the problem.</param>
    /// <exception cref="TimeoutException">No attempt succeeded in time.</exception>
    public static async Task RetryAsync(Func<Task<string?>> attempt)
    {
        string? problem = null;
        if (!await new Patience(null).UntilAsync(async () => (problem = await TryAsync(attempt)) is null))
        {
            throw new TimeoutException(problem);
        }
    }

    /// <summary>Polls a condition; false if the time is up first. The last poll starts after that time, so that a busy machine fails no test.</summary>
    public async Task<bool> UntilAsync(Func<Task<bool>> condition)
    {
        while (true)
        {
            bool isLast = IsOver;
            bool isMet = await condition();
            if (isMet || isLast)
            {
                return isMet;
            }

            await Task.Delay(Pause, HostMachine.Time);
        }
    }

    /// <inheritdoc/>
    public override string ToString() => $"within {_within.TotalSeconds:0.###} s";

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
