using Compat.Platform.Network;
using Compat.Web.Console.Api;
using Compat.Wire;

namespace Compat.Web.Console.Hosting;

/// <summary><c>GET /api/v1/</c>: the version, the caller and its rights, and all routes.</summary>
internal static class IndexRoute
{
    public static void Add(RouteTable routes) => routes.Get("", call => call.ReplyAsync(json =>
    {
        Caller caller = call.Caller;
        json.WriteString("version", Compat.Brokers.Hosting.Broker.Version);
        json.WriteString("cluster", call.Host.ClusterId);
        json.WriteNumber("broker", call.Host.NodeId);
        json.WriteString("user", caller.Principal == Principal.Anonymous ? null : caller.Principal.Name);
        json.WriteString("access", caller.CanChange ? "write" : "read");
        json.WriteBoolean("authorizer", call.Host.HasAuthorizer);
        json.WriteBoolean("registry", call.Host.Config.Registry.Listeners.Count > 0 || call.Host.HasSchemas);
        json.WriteBoolean("faults", call.Host.Config.Metrics.AllowsFaults && caller.MayCluster(AclOperation.Describe));
        json.WriteStartObject("may");
        json.WriteBoolean("createTopics", caller.CanCreateTopics);
        json.WriteBoolean("readRecords", caller.MayAny(AclOperation.Read, AclResourceType.Topic));
        json.WriteBoolean("writeRecords", caller.CanChange && caller.MayAny(AclOperation.Write, AclResourceType.Topic));
        json.WriteBoolean("describeCluster", caller.MayCluster(AclOperation.Describe));
        json.WriteBoolean("alterCluster", caller.CanChange && caller.MayCluster(AclOperation.Alter));
        json.WriteEndObject();
        json.WriteTexts("routes", routes.All.Where(route => !route.IsForBrokers).Select(route => $"{route.Method} {ConsoleCall.Root}{route.Pattern}"));
    }));
}
