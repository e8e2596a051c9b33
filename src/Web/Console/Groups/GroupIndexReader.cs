using Compat.Brokers.Hosting;
using Compat.Brokers.Views;
using Compat.Web.Console.Api;

namespace Compat.Web.Console.Groups;

/// <summary>Reads the <see cref="GroupIndex"/>. One reading serves all polls for a moment, and a large one for longer.</summary>
internal sealed class GroupIndexReader
{
    private const long MinAgeMs = 300;
    private const long MaxAgeMs = 10_000;
    private const long MaxFallbackAgeMs = MaxAgeMs + 2000;

    // A group, member or offset takes a few microseconds, so the readings take about 3 % of one core at most.
    private const long EntriesPerMs = 10;

    // While a broker hangs, polls get the previous reading after this time.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(300);

    private readonly Lock _lock = new();
    private Task<GroupIndex>? _reading;
    private GroupIndex? _last;
    private long _lastAt;
    private bool _isInvalid;

    /// <summary>Each reading adds the lag of the active groups.</summary>
    public LagHistory History { get; } = new();

    /// <summary>Makes the next reading a new one, so that it shows a change.</summary>
    public void Invalidate()
    {
        lock (_lock)
        {
            _reading = null;
            _isInvalid = true;
        }
    }

    public async Task<GroupIndex> ReadAsync(ConsoleCall call)
    {
        ConsoleHost host = call.Host;
        Task<GroupIndex> reading;
        GroupIndex? recent;
        lock (_lock)
        {
            TakeCompletedReading();
            double ageMs = host.Time.GetElapsedTime(Volatile.Read(ref _lastAt)).TotalMilliseconds;
            recent = _isInvalid || ageMs > MaxFallbackAgeMs ? null : _last;
            if (recent is not null && ageMs < Math.Min(MaxAgeMs, MinAgeMs + (recent.Size / EntriesPerMs)))
            {
                return recent;
            }

            GroupIndex? before = _last;
            _reading ??= Task.Run(() => ReadNewAsync(host, before));
            reading = _reading;
        }

        if (recent is null)
        {
            return await reading;
        }

        await ((Task)reading).WaitAsync(Patience, host.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return reading.IsCompleted ? await reading : recent;
    }

    private void TakeCompletedReading()
    {
        if (_reading is not { IsCompleted: true })
        {
            return;
        }

        if (_reading.IsCompletedSuccessfully)
        {
            _last = _reading.Result;
        }

        _isInvalid = !_reading.IsCompletedSuccessfully;
        _reading = null;
    }

    private async Task<GroupIndex> ReadNewAsync(ConsoleHost host, GroupIndex? before)
    {
        GroupReports reports = await host.View.ReadGroupsAsync([]);
        GroupBacklogs backlogs = await GroupBacklogs.ReadAsync(host, reports.Groups);
        long nowMs = host.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var index = new GroupIndex(reports, backlogs, before, nowMs);
        foreach (GroupEntry group in index.Groups)
        {
            if (group.Lag is { } lag && (lag > 0 || group.Report.Members.Count > 0))
            {
                History.Add(group.Report.Id, nowMs, lag, isWatched: false);
            }
        }

        Volatile.Write(ref _lastAt, host.Time.GetTimestamp());
        return index;
    }
}
