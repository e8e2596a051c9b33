using Compat.Brokers.Configuration;
using Compat.Brokers.Health;
using Compat.Brokers.Hosting;
using Compat.Brokers.Http;
using Compat.Brokers.Metrics;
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
        ];
        if (config.Metrics.TakesFaults)
        {
            routes.Add(new(FaultResource.Root, new FaultResource(broker.Faults!).AnswerAsync) { IsResource = true });
        }

        var guard = new CrossSiteGuard([config.Metrics.Host, .. config.Listeners.Listeners.Concat(config.Listeners.Advertised.Values).Select(listener => listener.Host)]);
        return new WebServer(new Router(routes, guard, broker.Options.Time, broker.Options.Loggers.CreateLogger<Router>()));
    }

    private static Task WriteMetricsAsync(HttpContext context, Monitoring monitoring)
    {
        context.Response.ContentType = "text/plain; version=0.0.4; charset=utf-8";
        return monitoring.WriteMetricsAsync(context.Response.Body, context.RequestAborted);
    }

    private static async Task WriteHealthAsync(HttpContext context, Monitoring monitoring)
    {
        HealthReport report = await monitoring.CheckAsync(context.RequestAborted);
        await context.Response.SendTextAsync(report.IsHealthy ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable, report.Text);
    }
}
