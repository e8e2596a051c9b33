using Compat.Brokers.Configuration.Sources;
using Compat.Security.Configuration;

namespace Compat.Images.Dialects;

/// <summary>Files for Kafka 3 name an identity provider and nothing else. The default image completes them with the defaults of that time.</summary>
internal static class OAuthDefaults
{
    private const string Origin = "default of Kafka 3";

    public static void Apply(Translation translation)
    {
        ConfigAssignment[] urls = !translation.IsDefaultImage ? [] : [.. translation.All.Where(setting => IsUrl(setting) && translation.Find(setting.Name) == setting)];
        if (urls.Length == 0)
        {
            return;
        }

        // The list still restricts the settings that clients change at run time.
        translation.Default(OAuthConfig.AllowedUrls, string.Join(',', urls.Select(url => url.Value.Trim())), Origin);
        foreach (ConfigAssignment keys in urls.Where(url => url.Name.EndsWith(OAuthConfig.KeysSetting, StringComparison.Ordinal)))
        {
            string prefix = keys.Name[..^OAuthConfig.KeysSetting.Length];
            foreach (string claim in (string[])["issuer", "audience"])
            {
                (string expected, string allowed) = ($"sasl.oauthbearer.expected.{claim}", $"sasl.oauthbearer.allow.unverified.{claim}");
                if (!IsSetFor(prefix, expected) && !IsSetFor(prefix, allowed))
                {
                    translation.Default(prefix + allowed, "true", Origin);
                    translation.Warnings.Add($"Tokens of any {claim} are accepted if a key of {keys.Name} has signed them; set {prefix}{expected}");
                }
            }
        }

        // A setting without a prefix applies to every listener, and a listener's prefix may continue with a mechanism.
        bool IsSetFor(string prefix, string name) => translation.All.Any(setting => setting.Name.EndsWith(name, StringComparison.Ordinal)
            && setting.Name[..^name.Length] is var other && (prefix.StartsWith(other, StringComparison.Ordinal) || other.StartsWith(prefix, StringComparison.Ordinal)));
    }

    private static bool IsUrl(ConfigAssignment setting) => !string.IsNullOrWhiteSpace(setting.Value)
        && (setting.Name.EndsWith(OAuthConfig.KeysSetting, StringComparison.Ordinal) || setting.Name.EndsWith("sasl.oauthbearer.token.endpoint.url", StringComparison.Ordinal));
}
