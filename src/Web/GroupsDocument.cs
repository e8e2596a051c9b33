using System.Text.Json.Serialization;
using Compat.Brokers.Views;

namespace Compat.Web;

/// <summary>
/// The JSON of /groups. The port has no authentication, so like /metrics it shows no member ids, client ids, client addresses or transactional ids.
/// </summary>
internal sealed record GroupsDocument(IReadOnlyList<GroupsDocument.Group> Groups, IReadOnlyList<GroupsDocument.SilentBroker> Unanswered)
{
    public static GroupsDocument Of(ClusterOverview cluster)
    {
        IEnumerable<Group> groups = cluster.Groups.Select(group => new Group(
            group.Id,
            group.Type,
            group.State,
            group.Coordinator,
            group.Members.Count,
            [.. group.Offsets.Select(each => new Position(each.Partition.Topic, each.Partition.Partition, each.Offset, each.Lag))]));
        return new GroupsDocument([.. groups], [.. cluster.Unanswered.Select(broker => new SilentBroker(broker.Id, broker.Reason))]);
    }

    internal sealed record Group(string Id, string Type, string State, int Coordinator, int Members, IReadOnlyList<Position> Offsets);

    internal sealed record Position(
        string Topic, int Partition, long Offset, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? Lag);

    internal sealed record SilentBroker(int Broker, string Reason);
}
