using System.Net;

namespace Compat.Brokers.Http;

/// <summary>
/// Keeps web pages from changing a resource through the user's browser. A page can post a form to any address, and it can point its own domain at this
/// machine (DNS rebinding). It cannot forge Origin or Host, and it cannot send JSON to another origin without a preflight, which is never granted.
/// </summary>
/// <param name="resource">The resource to protect.</param>
/// <param name="configuredHosts">The host names in the broker's configuration.</param>
internal sealed class CrossSiteGuard(IHttpResource resource, IReadOnlyCollection<string?> configuredHosts) : IHttpResource
{
    /// <summary>Domains that public DNS does not delegate: those of this machine, of container runtimes and of Kubernetes.</summary>
    private static readonly string[] PrivateDomains = [".localhost", ".localdomain", ".internal", ".svc", ".cluster.local"];

    /// <inheritdoc/>
    public bool Owns(string path) => resource.Owns(path);

    /// <inheritdoc/>
    public HttpPage Answer(HttpRequestLine request) => (request.Method is "GET" or "HEAD" ? null : FindRefusal(request)) ?? resource.Answer(request);

    private HttpPage? FindRefusal(HttpRequestLine request)
    {
        // Browsers always send a Host.
        string? host = request.Header("Host");
        if (host is not null && !IsOwn(host))
        {
            return HttpPage.Error("403 Forbidden", $"the host {host} is not a name of this broker; use an IP address, localhost or a host of advertised.listeners");
        }

        if (request.Header("Origin") is { } origin && !origin.Equals($"http://{host}", StringComparison.OrdinalIgnoreCase))
        {
            return HttpPage.Error("403 Forbidden", $"pages of the origin {origin} may not change this broker; send the request from the test's own process");
        }

        // A DELETE has no body to describe, and browsers send none to another origin without a preflight.
        bool needsType = request.Method == "POST" || !request.Body.IsEmpty;
        return needsType && !"application/json".Equals(request.Header("Content-Type")?.Split(';')[0].Trim(), StringComparison.OrdinalIgnoreCase)
            ? HttpPage.Error("415 Unsupported Media Type", "send the header Content-Type: application/json")
            : null;
    }

    private bool IsOwn(string authority)
    {
        int port = authority.LastIndexOf(':');
        string host = (port > authority.LastIndexOf(']') ? authority[..port] : authority).TrimEnd('.');

        // A name without a dot, such as localhost or a container's, is no public domain.
        return IPAddress.TryParse(host, out _)
            || !host.Contains('.', StringComparison.Ordinal)
            || PrivateDomains.Any(domain => host.EndsWith(domain, StringComparison.OrdinalIgnoreCase))
            || configuredHosts.Contains(host, StringComparer.OrdinalIgnoreCase);
    }
}
