using Compat.Brokers.Configuration;
using Compat.Brokers.Health;
using Compat.Brokers.Hosting;
using Compat.Brokers.Http;
using Compat.Brokers.Metrics;
using Compat.Brokers.Views;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Compat.Web;

/// <summary>The routes of metrics.port.</summary>
public static class MetricsSite
{
    /// <summary>Creates the server for <see cref="BrokerOptions.CreateHttpServer"/>.</summary>
    public static IHttpServer Create(Broker broker)
    {
        Monitoring monitoring = broker.Monitoring!;
        BrokerConfig config = broker.Config;
        List<Route> routes =
        [
            new("/metrics", context => WriteMetricsAsync(context, monitoring)),
            new("/health/live", context => context.Response.SendTextAsync(StatusCodes.Status200OK, "alive\n")),
            new("/health/ready", context => WriteHealthAsync(context, monitoring)),
            // Redpanda's routes, which the health checks of its compose files request.
            new("/v1/status/ready", context => WriteHealthAsync(context, monitoring)),
            new("/v1/cluster/health_overview", context => WriteHealthAsync(context, monitoring, isOverview: true)),
            new("/public_metrics", context => WriteMetricsAsync(context, monitoring)),
            new("/groups", context => WriteGroupsAsync(context, monitoring.View)),
        ];
        if (config.Metrics.AllowsFaults)
        {
            routes.Add(new(FaultResource.Root, new FaultResource(broker.Faults!, broker.Faults!.IsOfCluster && config.Quorum.HasOthers ? config.Node.NodeId : null).AnswerAsync) { IsResource = true });
        }

        return new WebServer(new Router(routes, CrossSiteGuard.For(config), broker.Options.Time, broker.Options.Loggers.CreateLogger<Router>()));
    }

    private static Task WriteMetricsAsync(HttpContext context, Monitoring monitoring)
    {
        context.Response.ContentType = "text/plain; version=0.0.4; charset=utf-8";
        return monitoring.WriteMetricsAsync(context.Response.Body, context.RequestAborted);
    }

    private static async Task WriteGroupsAsync(HttpContext context, BrokerView? view) => await (view is not null && await view.ReadClusterAsync() is var cluster
        ? context.Response.SendJsonAsync(StatusCodes.Status200OK, writer => GroupsDocument.Write(writer, cluster))
        : context.Response.SendErrorAsync(StatusCodes.Status503ServiceUnavailable, "the broker is starting; /health/ready says what it waits for"));

    private static async Task WriteHealthAsync(HttpContext context, Monitoring monitoring, bool isOverview = false)
    {
        HealthReport report = await monitoring.CheckAsync(context.RequestAborted);
        int status = report.IsHealthy ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        await (isOverview
            ? context.Response.SendAsync(status, "application/json", (report.IsHealthy ? """{"is_healthy": true}"""u8 : """{"is_healthy": false}"""u8).ToArray())
            : context.Response.SendTextAsync(status, report.Text));
    }
}
