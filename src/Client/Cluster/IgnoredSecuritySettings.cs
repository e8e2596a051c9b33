using Compat.Security.Configuration;
using Compat.Text.Settings;

namespace Compat.Client.Cluster;

/// <summary>Names the security settings that <see cref="ClientSecurity"/> does not read. It never shows their values.</summary>
public static class IgnoredSecuritySettings
{
    private const string Protocol = "security.protocol";

    /// <summary>Whether a name is one of Java's system properties for TLS.</summary>
    public static bool IsJavaTlsProperty(string name) => HasPrefix(name, "javax.net.ssl.") || HasPrefix(name, "jdk.tls.");

    /// <summary>A warning for each ignored setting.</summary>
    internal static IEnumerable<string> Describe(ClientSettings settings)
    {
        foreach ((string name, string value) in settings.Values)
        {
            if (!IsDefault(name, value.Trim()) && WhyIgnored(settings, name) is { } reason)
            {
                yield return $"Connections to brokers ignore {name}: {reason}.";
            }
        }
    }

    private static string? WhyIgnored(ClientSettings settings, string name)
    {
        string? protocol = settings.Text(Protocol)?.ToUpperInvariant();
        bool usesTls = protocol is "SSL" or "SASL_SSL";
        bool usesSasl = protocol is "SASL_PLAINTEXT" or "SASL_SSL";
        bool isForTls = HasPrefix(name, "ssl.") || HasPrefix(name, "enable.ssl.");
        bool isForSasl = HasPrefix(name, "sasl.");
        if (protocol is null && (isForTls || isForSasl))
        {
            return $"{Protocol} is not set, so they use PLAINTEXT";
        }

        if (usesTls && IsJavaTlsProperty(name))
        {
            return "this program runs no Java; put ssl.truststore.location and the other ssl.* settings into the client settings";
        }

        bool applies = (isForTls && usesTls) || (isForSasl && usesSasl) || HasPrefix(name, "security.");
        return applies && !IsRead(settings, name) ? AdviceFor(name) : null;
    }

    private static bool IsRead(ClientSettings settings, string name)
    {
        if (name is Protocol or "sasl.mechanism" or "sasl.jaas.config")
        {
            return true;
        }

        if (HasPrefix(name, "sasl.") && IamSettings.AreIn(settings))
        {
            return IamSettings.IsKnownHandler(settings, name);
        }

        List<ConfigDefinition> declared = SettingReader.Collect(read => _ = new TlsConfig(read));
        if (OAuthConfig.Mechanism.Equals(settings.Text("sasl.mechanism"), StringComparison.OrdinalIgnoreCase))
        {
            declared.AddRange(SettingReader.Collect(read => OAuthConfig.From(read, isServed: false)));
        }

        return declared.Exists(definition => definition.Name == name);
    }

    private static bool IsDefault(string name, string value) => (name, value) is (_, "")
        or ("ssl.protocol", "TLS" or "TLSv1.3")
        or ("ssl.keymanager.algorithm", "SunX509")
        or ("ssl.trustmanager.algorithm", "PKIX");

    // Most of these names are librdkafka's.
    private static string AdviceFor(string name) => name switch
    {
        "ssl.protocol" => "ssl.enabled.protocols selects the TLS versions",
        "ssl.ca.location" => "use ssl.truststore.location",
        "ssl.certificate.location" or "ssl.key.location" => "use ssl.keystore.location",
        "sasl.username" or "sasl.password" => "use sasl.jaas.config",
        "sasl.mechanisms" => "use sasl.mechanism",
        _ when name.EndsWith(".class", StringComparison.Ordinal) => "this program loads no Java classes",
        _ => "this client has no such setting for its protocol and mechanism",
    };

    private static bool HasPrefix(string name, string prefix) => name.StartsWith(prefix, StringComparison.Ordinal);
}
