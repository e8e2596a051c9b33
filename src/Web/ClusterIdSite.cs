using Compat.Brokers.Hosting;
using Compat.Brokers.Http;
using Compat.Web.Routing;
using Microsoft.AspNetCore.Http;

namespace Compat.Web;

/// <summary>The route of Confluent Server's HTTP port that reports the cluster id. Health checks and setup scripts ask it, and it needs no login there either.</summary>
public static class ClusterIdSite
{
    /// <summary>Creates the server.</summary>
    public static IHttpServer Create(string clusterId, BrokerOptions options)
    {
        var reply = new ClusterIdReply(clusterId, new ClusterScope([], new() { ["kafka-cluster"] = clusterId }));
        var routes = new RouteTable<Route<RequestDelegate>>();
        routes.Add(new("GET", "/v1/metadata/id", AnswerAsync));
        return HttpSites.Create(routes, options);

        Task AnswerAsync(HttpContext context) =>
            context.Response.SendJsonAsync(StatusCodes.Status200OK, reply, SiteJson.Default.ClusterIdReply);
    }
}
