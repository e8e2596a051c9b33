using Compat.Text.Settings;

namespace Compat.Security.Configuration;

/// <summary>The URLs and files that OAUTHBEARER settings may name.</summary>
internal sealed class AllowedSources(SettingReader read)
{
    private readonly string? _urls = read.Text(OAuthConfig.AllowedUrls, null, null,
        "Comma-separated URLs that OAUTHBEARER settings may use. It is a system property in Java, so KAFKA_OPTS=-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=URL also sets it.");

    private readonly string? _files = read.Text(OAuthConfig.AllowedFiles, null, null,
        "Comma-separated files that the sasl.oauthbearer.assertion settings may use. KAFKA_OPTS can also set it as a system property.");

    /// <summary>The URL in a setting.</summary>
    /// <exception cref="ConfigException">It is malformed or not allowed.</exception>
    public Uri Url(string name, string text)
    {
        if (!Uri.TryCreate(WithAuthority(text), UriKind.Absolute, out Uri? url) || url.Scheme is not ("http" or "https" or "file") || url.UserInfo.Length > 0
            || !text.StartsWith($"{url.Scheme}:", StringComparison.OrdinalIgnoreCase))
        {
            throw new ConfigException(name, url?.UserInfo.Length > 0 ? "[hidden]" : text, "it must be a URL with http, https or file, and without a user");
        }

        Check(OAuthConfig.AllowedUrls, _urls, name, text);
        return url;
    }

    /// <summary>Checks the path in a setting, if it is set.</summary>
    /// <exception cref="ConfigException">It is not allowed.</exception>
    public void CheckFile(string name, string? path) => Check(OAuthConfig.AllowedFiles, _files, name, path);

    /// <summary>Java writes <c>file:/keys.json</c> (RFC 8089), which .NET parses only with an empty host.</summary>
    private static string WithAuthority(string url)
    {
        const string Scheme = "file:";
        bool hasOneSlash = url.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) && url.AsSpan(Scheme.Length) is ['/', not '/', ..];
        return hasOneSlash ? url.Insert(Scheme.Length, "//") : url;
    }

    private static void Check(string listName, string? list, string name, string? value)
    {
        if (value is not null && !ConfigText.SplitList(list ?? "").Contains(value))
        {
            throw new ConfigException(name, value, $"it must also be listed in {listName}");
        }
    }
}
