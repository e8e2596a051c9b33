using Compat.Brokers.Hosting;
using Compat.Brokers.Http;
using Compat.Web.Routing;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Compat.Web;

/// <summary>Turns a route table into a server, also for other projects.</summary>
public static class HttpSites
{
    private const string LogCategory = "Compat.Web.Router";

    /// <summary>A server with the cross-site guard and the limits of metrics.port. It has no logins.</summary>
    public static IHttpServer Create(RouteTable<Route<RequestDelegate>> routes, BrokerOptions options)
    {
        ILogger logger = options.Loggers.CreateLogger(LogCategory);
        return new WebServer(new PlainSite(routes, CrossSiteGuard.For(options.Config), options.Time, logger));
    }
}
