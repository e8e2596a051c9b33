using System.Net;
using Compat.Brokers.Configuration;
using Microsoft.AspNetCore.Http;

namespace Compat.Web;

/// <summary>
/// Keeps web pages from changing a resource through the user's browser. A page can post a form to any address, and it can point its own domain at this
/// machine (DNS rebinding). It cannot forge Origin or Host, and it cannot send JSON to another origin without a preflight, which is never granted.
/// </summary>
/// <param name="configuredHosts">The host names in the broker's configuration.</param>
/// <param name="listedHosts">The names in console.hosts.</param>
internal sealed class CrossSiteGuard(IReadOnlyCollection<string?> configuredHosts, IReadOnlyList<string>? listedHosts = null)
{
    /// <summary>Domains that public DNS does not delegate: those of this machine, of container runtimes and of Kubernetes.</summary>
    private static readonly string[] PrivateDomains = [".localhost", ".localdomain", ".internal", ".svc", ".cluster.local"];

    /// <summary>The guard for a broker's host names.</summary>
    public static CrossSiteGuard For(BrokerConfig config, IEnumerable<string>? registeredHosts = null) => new(
        [config.Metrics.Host, .. registeredHosts ?? [], .. config.Listeners.Listeners.Concat(config.Listeners.Advertised.Values).Concat(config.Registry.Listeners).Select(listener => listener.Host)],
        config.Console.Hosts);

    /// <summary>
    /// A check for services whose clients use any host name and content type. Browsers send Origin with every request that can change something, and
    /// programs send none. Returns the origin if it is refused.
    /// </summary>
    public string? FindForeignOrigin(HttpRequest request)
    {
        if ((string?)request.Headers.Origin is not { } origin)
        {
            return null;
        }

        // A UI's own server may pass the browser's request on with another Host.
        bool isSameOrigin = origin.Equals($"{request.Scheme}://{request.Headers.Host}", StringComparison.OrdinalIgnoreCase) || request.Headers["Sec-Fetch-Site"] == "same-origin";
        return isSameOrigin && origin.Split("://") is [_, var authority] && IsOwn(authority) ? null : origin;
    }

    /// <summary>Checks a request that may change something. Returns null if it is allowed.</summary>
    public (int Status, string Reason)? FindRefusal(HttpRequest request)
    {
        // Browsers always send a Host.
        string? host = request.Headers.Host;
        if (host is not null && !IsOwn(host))
        {
            return (StatusCodes.Status403Forbidden, $"the host {host} is not a name of this broker; use an IP address, localhost or a host of advertised.listeners");
        }

        if ((string?)request.Headers.Origin is { } origin && !origin.Equals($"{request.Scheme}://{host}", StringComparison.OrdinalIgnoreCase))
        {
            return (StatusCodes.Status403Forbidden, $"pages of the origin {origin} may not change this broker; send the request from the test's own process");
        }

        // A DELETE has no body to describe, and browsers send none to another origin without a preflight.
        bool needsType = request.Method == "POST" || request.Body.Length > 0;
        return needsType && !"application/json".Equals(request.ContentType?.Split(';')[0].Trim(), StringComparison.OrdinalIgnoreCase)
            ? (StatusCodes.Status415UnsupportedMediaType, "send the header Content-Type: application/json")
            : null;
    }

    /// <summary>Whether console.hosts names the host of <c>host:port</c>.</summary>
    public bool IsListed(string authority) => listedHosts?.Any(listed => HostOf(listed).Equals(HostOf(authority), StringComparison.OrdinalIgnoreCase)) == true;

    /// <summary>Whether no foreign site can have the host of <c>host:port</c>.</summary>
    public bool IsOwn(string authority)
    {
        string host = HostOf(authority);

        // A name without a dot, such as localhost or a container's, is no public domain.
        return IPAddress.TryParse(host, out _)
            || !host.Contains('.', StringComparison.Ordinal)
            || PrivateDomains.Any(domain => host.EndsWith(domain, StringComparison.OrdinalIgnoreCase))
            || configuredHosts.Contains(host, StringComparer.OrdinalIgnoreCase)
            || listedHosts?.Contains("*") == true
            || IsListed(authority);
    }

    private static string HostOf(string authority) => (authority.LastIndexOf(':') is var port && port > authority.LastIndexOf(']') ? authority[..port] : authority).TrimEnd('.');
}
