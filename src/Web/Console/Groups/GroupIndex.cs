using Compat.Brokers.Hosting;
using Compat.Brokers.Views;
using Compat.Web.Console.Api;
using Compat.Wire;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>All groups of the cluster with their lag. One reading serves all polls for a moment, and a large one for longer.</summary>
internal sealed class GroupIndex
{
    private readonly Dictionary<string, GroupEntry> _byId = [];
    private readonly Dictionary<string, List<TopicReader>> _readers = [];

    private GroupIndex(GroupReports reports, PartitionEnds ends, GroupIndex? before, long nowMs)
    {
        (Unanswered, ReadMs) = (reports.Unanswered, nowMs);
        foreach (GroupReport report in reports.Groups.OrderBy(group => group.Id, StringComparer.Ordinal))
        {
            var entry = new GroupEntry(report, ends, before?._byId.GetValueOrDefault(report.Id), nowMs);
            Groups.Add(_byId[report.Id] = entry);
            entry.Topics.ForEach(reader => (_readers.GetValueOrDefault(reader.Topic) ?? (_readers[reader.Topic] = [])).Add(reader));
            Size += 1 + report.Members.Count + report.Offsets.Count + report.Topics.Count;
        }
    }

    /// <summary>The groups by id, whatever the caller may see.</summary>
    public List<GroupEntry> Groups { get; } = [];

    /// <summary>The brokers whose groups are missing.</summary>
    public List<UnansweredBroker> Unanswered { get; }

    /// <summary>When the groups were read.</summary>
    public long ReadMs { get; }

    private long Size { get; }

    public static Task<GroupIndex> ReadAsync(ConsoleCall call) => CacheOf(call).ReadAsync(call.Host, HistoryOf(call));

    /// <summary>Makes the next reading a new one, so that it shows a change.</summary>
    public static void Invalidate(ConsoleCall call) => CacheOf(call).Invalidate();

    public static LagHistory HistoryOf(ConsoleCall call) => call.State(static () => new LagHistory());

    /// <summary>The groups that read a topic and that the caller may describe, by id. The caller must be allowed to describe the topic.</summary>
    public List<TopicReader> ReadersOf(ConsoleCall call, string topic) =>
        _readers.GetValueOrDefault(topic)?.FindAll(reader => call.Caller.MayGroup(AclOperation.Describe, reader.Group)) ?? [];

    private static Cache CacheOf(ConsoleCall call) => call.State(static () => new Cache());

    private sealed class Cache
    {
        private const long MinAgeMs = 300;
        private const long MaxAgeMs = 10_000;

        // A group, member or offset takes a few microseconds, so the readings take about 3 % of one core at most.
        private const long EntriesPerMs = 10;

        // While a broker hangs, polls get the previous reading after this time.
        private const int PatienceMs = 300;

        private readonly Lock _lock = new();
        private Task<GroupIndex>? _reading;
        private GroupIndex? _last;
        private long _lastAt;
        private bool _isInvalid;

        public void Invalidate()
        {
            lock (_lock)
            {
                (_reading, _isInvalid) = (null, true);
            }
        }

        public async Task<GroupIndex> ReadAsync(ConsoleHost host, LagHistory history)
        {
            Task<GroupIndex> reading;
            GroupIndex? recent;
            lock (_lock)
            {
                if (_reading is { IsCompleted: true })
                {
                    (_last, _isInvalid) = _reading.IsCompletedSuccessfully ? (_reading.Result, false) : (_last, true);
                    _reading = null;
                }

                double ageMs = host.Time.GetElapsedTime(Volatile.Read(ref _lastAt)).TotalMilliseconds;
                recent = _isInvalid || ageMs > MaxAgeMs + 2000 ? null : _last;
                if (recent is not null && ageMs < Math.Min(MaxAgeMs, MinAgeMs + (recent.Size / EntriesPerMs)))
                {
                    return recent;
                }

                GroupIndex? before = _last;
                reading = _reading ??= Task.Run(() => ReadNewAsync(host, history, before));
            }

            if (recent is not null)
            {
                await ((Task)reading).WaitAsync(TimeSpan.FromMilliseconds(PatienceMs), host.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return recent is null || reading.IsCompleted ? await reading : recent;
        }

        private async Task<GroupIndex> ReadNewAsync(ConsoleHost host, LagHistory history, GroupIndex? before)
        {
            GroupReports reports = await host.View.ReadGroupsAsync([]);
            HashSet<TopicPartition> partitions = [];
            reports.Groups.ForEach(group => group.Offsets.ForEach(offset => partitions.Add(new TopicPartition(offset.Topic, offset.Partition))));
            PartitionEnds ends = await host.View.FindEndsAsync(partitions, prefersLeaders: true);
            long nowMs = host.Time.GetUtcNow().ToUnixTimeMilliseconds();
            var index = new GroupIndex(reports, ends, before, nowMs);
            foreach (GroupEntry group in index.Groups.Where(group => group.Lag > 0 || (group.Lag == 0 && group.Report.Members.Count > 0)))
            {
                history.Add(group.Report.Id, nowMs, group.Lag!.Value, isWatched: false);
            }

            Volatile.Write(ref _lastAt, host.Time.GetTimestamp());
            return index;
        }
    }
}
