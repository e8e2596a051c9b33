using System.Net;
using Compat.Brokers.Configuration;
using Compat.Schemas.Formats;
using Microsoft.AspNetCore.Http;

namespace Compat.Web;

/// <summary>The checks that a resource needs in addition to those that <see cref="CrossSiteGuard"/> always makes.</summary>
[Flags]
internal enum ExtraChecks
{
    None = 0,

    /// <summary>Programs need a known host name too.</summary>
    HostOfPrograms = 1,

    /// <summary>Foreign pages may not even send a GET, whose response they could not read.</summary>
    OriginOfReads = 2,
}

/// <summary>Why a request is refused. Each site sends it in its own error format.</summary>
internal sealed record SiteRefusal(bool IsForHost, string Message);

/// <summary>
/// Keeps web pages from using any HTTP site of the broker through the user's browser. A page can post a form to any address, and it can
/// point its own domain at this machine (DNS rebinding). It cannot forge Origin or Host. No response has CORS headers.
/// </summary>
/// <param name="configuredHosts">The host names in the broker's configuration.</param>
/// <param name="listedHosts">The names in console.hosts.</param>
internal sealed class CrossSiteGuard(IReadOnlyCollection<string?> configuredHosts, IReadOnlyList<string>? listedHosts = null)
{
    private const string FetchSite = "Sec-Fetch-Site";
    private const string SameOrigin = "same-origin";

    /// <summary>Domains that public DNS does not delegate: those of this machine, of container runtimes and of Kubernetes.</summary>
    private static readonly string[] PrivateDomains = [".localhost", ".localdomain", ".internal", ".svc", ".cluster.local"];

    /// <summary>The guard for a broker's host names.</summary>
    public static CrossSiteGuard For(BrokerConfig config, IEnumerable<string>? registeredHosts = null)
    {
        IEnumerable<string?> listenerHosts = config.Listeners.Listeners
            .Concat(config.Listeners.Advertised.Values)
            .Concat(config.Registry.Listeners)
            .Select(listener => listener.Host);
        return new CrossSiteGuard([config.Metrics.Host, .. registeredHosts ?? [], .. listenerHosts], config.Console.Hosts);
    }

    /// <summary>Adds the protective response headers and checks the request's head. Returns null if the request is allowed.</summary>
    public SiteRefusal? Check(HttpContext context, ExtraChecks extra = ExtraChecks.None)
    {
        context.Response.Headers.XContentTypeOptions = "nosniff";
        context.Response.Headers["Cross-Origin-Resource-Policy"] = "same-origin";

        // After DNS rebinding, a page's requests have the same origin, and only Host shows the trick.
        IHeaderDictionary headers = context.Request.Headers;
        string? host = headers.Host;
        bool needsOwnHost = extra.HasFlag(ExtraChecks.HostOfPrograms) || IsFromBrowser(headers);
        if (needsOwnHost && host is not null && !IsOwn(host))
        {
            return new SiteRefusal(IsForHost: true, $"{SchemaJson.Quote(host)} is not a name of this broker. "
                + $"Use an IP address, localhost or an advertised host, or add the name to {ConsoleConfig.HostsSetting}.");
        }

        bool isRead = context.Request.Method is "GET" or "HEAD";
        if (isRead && !extra.HasFlag(ExtraChecks.OriginOfReads))
        {
            return null;
        }

        string? site = headers[FetchSite];
        bool isTypedAddress = isRead && site == "none";
        if (site is not (null or SameOrigin) && !isTypedAddress)
        {
            return new SiteRefusal(IsForHost: false, "Pages of another origin may not send this request. Send it from a program.");
        }

        string? origin = headers.Origin;
        if (origin is not null && !IsOwnOrigin(origin, headers, extra))
        {
            return new SiteRefusal(IsForHost: false, $"Pages of the origin {SchemaJson.Quote(origin)} may not send this request. "
                + $"If that is a proxy for this broker, add its name to {ConsoleConfig.HostsSetting}.");
        }

        return null;
    }

    /// <summary>A page can omit Referer, and in some browsers replace User-Agent. It cannot remove Accept-Language.</summary>
    public static bool IsFromBrowser(IHeaderDictionary headers)
    {
        if (headers.ContainsKey("Origin") || headers.ContainsKey(FetchSite))
        {
            return true;
        }

        // Node's fetch sends Accept-Language too. A browser never sends Sec-Fetch-Mode without Sec-Fetch-Site, and a page cannot set it.
        if (headers.ContainsKey("Accept-Language") && !headers.ContainsKey("Sec-Fetch-Mode"))
        {
            return true;
        }

        // PowerShell and uptime monitors also call themselves Mozilla, but name no engine.
        string agent = headers.UserAgent.ToString();
        return agent.Contains("Gecko", StringComparison.Ordinal) || agent.Contains("Chrome/", StringComparison.Ordinal);
    }

    /// <summary>A proxy may end TLS and replace Host. Browsers send Sec-Fetch-Site only to https and to localhost.</summary>
    private bool IsOwnOrigin(string origin, IHeaderDictionary headers, ExtraChecks extra)
    {
        if (origin.Split("://") is not [_, var authority] || !IsOwn(authority))
        {
            return false;
        }

        // A listed name counts with any port, so only the console's page behind a proxy may rely on it.
        return headers[FetchSite] == SameOrigin
            || (extra.HasFlag(ExtraChecks.OriginOfReads) && IsListed(authority))
            || authority.Equals(headers.Host, StringComparison.OrdinalIgnoreCase)
            || authority.Equals(headers["X-Forwarded-Host"], StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Whether console.hosts names the host of <c>host:port</c>.</summary>
    private bool IsListed(string authority) =>
        listedHosts?.Any(listed => HostOf(listed).Equals(HostOf(authority), StringComparison.OrdinalIgnoreCase)) == true;

    /// <summary>Whether no foreign site can have the host of <c>host:port</c>.</summary>
    private bool IsOwn(string authority)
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

    private static string HostOf(string authority)
    {
        int colon = authority.LastIndexOf(':');
        bool hasPort = colon > authority.LastIndexOf(']');
        string host = hasPort ? authority[..colon] : authority;
        return host.TrimEnd('.');
    }
}
