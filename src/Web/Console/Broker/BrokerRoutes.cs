using System.Text.Json;
using Compat.Brokers.Configuration;
using Compat.Platform.Network;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Settings;
using Compat.Wire;

namespace Compat.Web.Console.Broker;

/// <summary>The brokers and their settings.</summary>
internal static class BrokerRoutes
{
    public static void Add(RouteTable routes)
    {
        routes.Get("brokers", ListAsync);
        routes.Get("brokers/{id}/settings", DescribeSettingsAsync);
        routes.Get(Disks.Route, Disks.AnswerAsync).IsForBrokers = true;
    }

    /// <summary>Without the right to describe the cluster, a caller learns what Metadata says: the brokers, and their addresses for its own listener.</summary>
    private static async Task ListAsync(ConsoleCall call)
    {
        bool seesAll = call.Caller.MayCluster(AclOperation.Describe);
        BrokerReply[] disks = seesAll ? await call.AskAllAsync(Disks.Route) : [];
        MetadataImage image = call.Image;
        await call.ReplyAsync(json =>
        {
            json.WriteString("clusterId", call.Host.ClusterId);
            json.WriteNumber("self", call.Host.NodeId);
            json.WriteNumberOrNull("controller", seesAll && call.Host.ControllerId is >= 0 and var id ? id : null);
            json.WriteBoolean("maySeeSettings", call.Caller.MayCluster(AclOperation.DescribeConfigs));
            json.WriteObjects("brokers", image.Cluster.Brokers.Values, broker =>
            {
                json.WriteNumber("id", broker.Id);
                json.WriteString("rack", broker.Rack);
                json.WriteString("state", broker.Fenced ? "down" : broker.InControlledShutdown ? "stopping" : "running");
                WriteListeners(json, broker, seesAll ? null : call.Connection?.ListenerName ?? "");
                if (Array.Find(disks, reply => reply.BrokerId == broker.Id) is { } reply)
                {
                    WriteReplicas(json, image.Topics, broker.Id);
                    json.WriteString("missing", reply.IsSuccess ? null : reply.ToException().Message);
                    json.WritePropertyName("disks");
                    json.WriteRawValue(reply.IsSuccess ? reply.Json.Member("disks").GetRawText() : "[]");
                }
            });
        });
    }

    private static Task DescribeSettingsAsync(ConsoleCall call)
    {
        call.Caller.DemandCluster(AclOperation.DescribeConfigs);
        int id = (int)call.PathNumber("id", 0, int.MaxValue);
        return id == call.Host.NodeId ? call.ReplyAsync(json => SettingsReply.Write(json, call.Host.DescribeBrokerSettings()))
            : call.Image.Cluster.TryGetBroker(id, out _) ? call.ForwardAsync(id, timeoutMs: 3000)
            : throw ConsoleException.NotFound($"There is no broker {id}.");
    }

    private static void WriteListeners(Utf8JsonWriter json, BrokerRegistration broker, string? only) =>
        json.WriteObjects("listeners", broker.Endpoints.Where(endpoint => only is null || endpoint.ListenerName == only), endpoint =>
        {
            json.WriteString("name", endpoint.ListenerName);
            json.WriteString("protocol", SecurityProtocols.NameOf((SecurityProtocol)endpoint.SecurityProtocol));
            json.WriteString("address", $"{HostAndPort.WithBrackets(endpoint.Host)}:{endpoint.Port}");
        });

    private static void WriteReplicas(Utf8JsonWriter json, TopicsImage topics, int broker)
    {
        int leaders = 0, replicas = 0, inSync = 0;
        foreach (TopicImage topic in topics.ByName.Values)
        {
            foreach (PartitionRegistration partition in topic.Partitions)
            {
                leaders += partition.Leader == broker ? 1 : 0;
                replicas += partition.Replicas.Contains(broker) ? 1 : 0;
                inSync += partition.Leader >= 0 && partition.Isr.Contains(broker) ? 1 : 0;
            }
        }

        json.WriteNumber("leaders", leaders);
        json.WriteNumber("replicas", replicas);
        json.WriteNumber("inSync", inSync);
    }
}
