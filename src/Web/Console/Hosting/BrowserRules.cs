using Compat.Brokers.Configuration;
using Compat.Web.Console.Api;
using Microsoft.AspNetCore.Http;

namespace Compat.Web.Console.Hosting;

/// <summary>Keeps other sites that are open in the user's browser from reading or changing anything. No response has CORS headers.</summary>
internal sealed class BrowserRules(CrossSiteGuard guard)
{
    /// <summary>The policy of every response. The page adds the sources that it needs.</summary>
    public const string Policy = "default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    public static void AddHeaders(IHeaderDictionary headers)
    {
        headers.CacheControl = "no-store";
        headers.ContentSecurityPolicy = Policy;
        headers.XContentTypeOptions = "nosniff";
        headers.XFrameOptions = "DENY";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";

        // With no-referrer, browsers would send the page's own requests with the origin "null".
        headers["Referrer-Policy"] = "same-origin";
    }

    /// <summary>Throws status 415 for a type that a form can send. For any other type, a browser first asks for a permission that it never gets.</summary>
    public static void DemandJson(HttpRequest request)
    {
        if (request.ContentType?.Split(';')[0].Trim().ToLowerInvariant() is not ("application/json" or "application/x-ndjson" or "text/csv"))
        {
            throw new ConsoleException(415, "UNSUPPORTED_MEDIA_TYPE", "Send the header Content-Type: application/json, also with a request that has no body.");
        }
    }

    /// <summary>Throws status 421 for a foreign host name, and status 403 for a foreign page's request. A foreign page may only link to the console's page.</summary>
    public void Check(HttpRequest request, bool isApi)
    {
        // A site can point its own name at this machine (DNS rebinding). Its requests then have the same origin, and only Host shows the trick.
        string? host = request.Headers.Host;
        if (host is not null && !guard.IsOwn(host))
        {
            throw new ConsoleException(421, "MISDIRECTED_REQUEST", $"{ConsoleException.Quote(host)} is not a name of this broker. Use an IP address, localhost or an advertised host, or add the name to console.hosts.")
            {
                Setting = ConsoleConfig.HostsSetting,
            };
        }

        bool isRead = request.Method is "GET" or "HEAD";
        if (isRead && !isApi)
        {
            return;
        }

        // "none" is an address that the user typed.
        string? site = request.Headers["Sec-Fetch-Site"];
        if (site is not (null or "same-origin") && !(isRead && site == "none"))
        {
            throw new ConsoleException(403, "FOREIGN_ORIGIN", "Pages of another origin may not use the console's API. Send the request from a program.");
        }

        if ((string?)request.Headers.Origin is { } origin && !IsOwnOrigin(origin, request))
        {
            throw new ConsoleException(403, "FOREIGN_ORIGIN", $"Pages of the origin {ConsoleException.Quote(origin)} may not use the console's API. If it is a proxy for the console, add its name to console.hosts.")
            {
                Setting = ConsoleConfig.HostsSetting,
            };
        }
    }

    /// <summary>A proxy may end TLS and replace Host. Browsers send Sec-Fetch-Site only to https and to localhost.</summary>
    private bool IsOwnOrigin(string origin, HttpRequest request) => origin.Split("://") is [_, var authority] && guard.IsOwn(authority)
        && (request.Headers["Sec-Fetch-Site"] == "same-origin" || guard.IsListed(authority)
            || authority.Equals(request.Headers.Host, StringComparison.OrdinalIgnoreCase)
            || authority.Equals(request.Headers["X-Forwarded-Host"], StringComparison.OrdinalIgnoreCase));
}
