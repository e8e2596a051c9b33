using Compat.Coordination.Groups.Share;
using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>Reports of groups: their members, deadlines and offsets at one moment.</summary>
internal sealed partial class GroupShard
{
    public static readonly Query<GroupShard, List<string>, ReportGroupsResponse> ReportDecision = new(
        "report-groups",
        static (shard, ids, turn) => shard.Report(ids, turn),
        static (_, error) => new ReportGroupsResponse { ErrorCode = error });

    private ReportGroupsResponse Report(List<string> ids, Turn turn)
    {
        var response = new ReportGroupsResponse();
        foreach (string id in ids.Count > 0 ? ids : (IEnumerable<string>)_groups.Keys)
        {
            if (Find(id) is not { } group)
            {
                continue;
            }

            var report = new ReportGroupsResponse.GroupReport { Id = id, Type = group.TypeName, State = group.StateName, Protocol = group.ProtocolTypeName };
            response.Reports.Add(report);
            group.AddTo(report, turn);
            if (group is not ShareGroup)
            {
                _offsets.AddTo(report);
                group.History.AddTo(report, turn.NowMs);
                continue;
            }

            // The share coordinators have the offsets.
            foreach ((Uuid topicId, int partition) in PartitionsOf(id).Partitions.Pairs)
            {
                if (environment.Metadata.Image.Topics.TryGet(topicId, out TopicImage? topic))
                {
                    report.Offsets.Add(new() { Topic = topic.Name, Partition = partition, Offset = GroupCoordinator.UnavailableOffset });
                }
            }
        }

        return response;
    }
}
