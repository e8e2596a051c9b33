using System.Text.Json;
using Compat.Brokers.Views;

namespace Compat.Web;

/// <summary>
/// The JSON of /groups. The port has no authentication, so like /metrics it shows no member ids, client ids, client addresses or transactional ids.
/// </summary>
internal static class GroupsDocument
{
    public static void Write(Utf8JsonWriter writer, ClusterOverview cluster)
    {
        writer.WriteStartObject();
        writer.WriteObjects("groups", cluster.Groups, group =>
        {
            writer.WriteString("id", group.Id);
            writer.WriteString("type", group.Type);
            writer.WriteString("state", group.State);
            writer.WriteNumber("coordinator", group.Coordinator);
            writer.WriteNumber("members", group.Members.Count);
            writer.WriteObjects("offsets", group.Offsets, offset =>
            {
                writer.WriteString("topic", offset.Partition.Topic);
                writer.WriteNumber("partition", offset.Partition.Partition);
                writer.WriteNumber("offset", offset.Offset);
                writer.WriteOptional("lag", offset.Lag);
            });
        });
        writer.WriteObjects("unanswered", cluster.Unanswered, broker =>
        {
            writer.WriteNumber("broker", broker.Id);
            writer.WriteString("reason", broker.Reason);
        });
        writer.WriteEndObject();
    }
}
