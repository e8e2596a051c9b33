using Compat.Brokers.Configuration;
using Compat.Web.Console.Api;
using Microsoft.AspNetCore.Http;

namespace Compat.Web.Console.Hosting;

/// <summary>Applies <see cref="CrossSiteGuard"/> to the console, and adds the rules that its page needs.</summary>
internal sealed class BrowserRules(CrossSiteGuard guard)
{
    /// <summary>The policy of every response. The page adds the sources that it needs.</summary>
    public const string Policy = "default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    public static void AddHeaders(IHeaderDictionary headers)
    {
        headers.CacheControl = "no-store";
        headers.ContentSecurityPolicy = Policy;
        headers.XFrameOptions = "DENY";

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
        ExtraChecks extra = isApi ? ExtraChecks.HostOfPrograms | ExtraChecks.OriginOfReads : ExtraChecks.HostOfPrograms;
        if (guard.Check(request.HttpContext, extra) is not { } refusal)
        {
            return;
        }

        if (refusal.IsForHost)
        {
            throw new ConsoleException(421, "MISDIRECTED_REQUEST", refusal.Message) { Setting = ConsoleConfig.HostsSetting };
        }

        throw new ConsoleException(403, "FOREIGN_ORIGIN", refusal.Message) { Setting = ConsoleConfig.HostsSetting };
    }
}
