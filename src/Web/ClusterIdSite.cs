using Compat.Brokers.Hosting;
using Compat.Brokers.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Compat.Web;

/// <summary>The route of Confluent Server's HTTP port that reports the cluster id. Health checks and setup scripts ask it, and it needs no login there either.</summary>
public static class ClusterIdSite
{
    /// <summary>Creates the server.</summary>
    public static IHttpServer Create(string clusterId, BrokerOptions options)
    {
        Route route = new("/v1/metadata/id", context => context.Response.SendJsonAsync(StatusCodes.Status200OK, json =>
        {
            json.WriteStartObject();
            json.WriteString("id", clusterId);
            json.WriteStartObject("scope");
            json.WriteStartArray("path");
            json.WriteEndArray();
            json.WriteStartObject("clusters");
            json.WriteString("kafka-cluster", clusterId);
            json.WriteEndObject();
            json.WriteEndObject();
            json.WriteEndObject();
        }));
        return new WebServer(new Router([route], CrossSiteGuard.For(options.Config), options.Time, options.Loggers.CreateLogger<Router>()));
    }
}
