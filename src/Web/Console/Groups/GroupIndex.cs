using Compat.Brokers.Views;
using Compat.Web.Console.Api;
using Compat.Wire;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>All groups of the cluster with their lag, at one moment.</summary>
internal sealed class GroupIndex
{
    private readonly Dictionary<string, GroupEntry> _byId = [];
    private readonly Dictionary<string, List<TopicReader>> _readers = [];

    public GroupIndex(GroupReports reports, GroupBacklogs backlogs, GroupIndex? before, long nowMs)
    {
        Unanswered = reports.Unanswered;
        WithoutShareOffsets = reports.WithoutShareOffsets;
        ReadMs = nowMs;
        Backlogs = backlogs;
        foreach (GroupReport report in reports.Groups.OrderBy(group => group.Id, StringComparer.Ordinal))
        {
            var entry = new GroupEntry(report, backlogs, before?._byId.GetValueOrDefault(report.Id), nowMs);
            Groups.Add(_byId[report.Id] = entry);
            entry.Topics.ForEach(reader => (_readers.GetValueOrDefault(reader.Topic) ?? (_readers[reader.Topic] = [])).Add(reader));
            Size += 1 + report.Members.Count + report.Offsets.Count + report.Topics.Count + report.Departures.Count;
        }
    }

    /// <summary>The groups by id, whatever the caller may see.</summary>
    public List<GroupEntry> Groups { get; } = [];

    /// <summary>The brokers whose groups are missing.</summary>
    public List<UnansweredBroker> Unanswered { get; }

    /// <inheritdoc cref="GroupReports.WithoutShareOffsets"/>
    public List<UnansweredBroker> WithoutShareOffsets { get; }

    public GroupBacklogs Backlogs { get; }

    /// <summary>When the groups were read.</summary>
    public long ReadMs { get; }

    /// <summary>The number of groups, members, offsets and subscriptions, which decides the cost of a reading.</summary>
    public long Size { get; }

    /// <summary>The groups that read a topic and that the caller may describe, by id. The caller must be allowed to describe the topic.</summary>
    public List<TopicReader> ReadersOf(ConsoleCall call, string topic) =>
        _readers.GetValueOrDefault(topic)?.FindAll(reader => call.Caller.MayGroup(AclOperation.Describe, reader.Group)) ?? [];
}
