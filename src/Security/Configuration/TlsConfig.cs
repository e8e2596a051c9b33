using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Security.Configuration;

/// <summary>Whether clients present a certificate.</summary>
public enum ClientCertificates
{
    /// <summary>No certificate is requested.</summary>
    None,

    /// <summary>A certificate is optional.</summary>
    Requested,

    /// <summary>A certificate is required.</summary>
    Required,
}

/// <summary>A key or trust store: a file, or its content in PEM.</summary>
/// <param name="Type">JKS, PKCS12 or PEM.</param>
/// <param name="Location">The file; null for none.</param>
/// <param name="Password">Its password; null for none.</param>
/// <param name="Certificates">Certificates in PEM, in place of a file.</param>
/// <param name="Key">The private key in PEM that belongs to them.</param>
/// <param name="KeyPassword">The password of the private key; null if it is that of the store.</param>
public sealed record StoreConfig(string Type, string? Location, string? Password, string? Certificates, string? Key = null, string? KeyPassword = null)
{
    /// <summary>Whether a file or PEM content is configured.</summary>
    public bool IsSet => Location is not null || Certificates is not null;

    /// <summary>The file with the key of a certificate file that has none: tls.key for tls.crt, as in a Kubernetes Secret.</summary>
    public string? KeyLocation => Path.GetExtension(Location) == ".crt" ? Path.ChangeExtension(Location, ".key") : null;

    /// <summary>Without the secrets.</summary>
    public override string ToString() => Location ?? "the certificates in the settings";
}

/// <summary>The TLS settings of a listener or a client. Equal settings lead to the same certificates.</summary>
/// <remarks>Reading them throws <see cref="ConfigException"/> for an invalid value.</remarks>
public sealed record TlsConfig(SettingReader Read = default) : SettingSet
{
    private const string VersionsSetting = "ssl.enabled.protocols";
    private const string KeyTypeSetting = "ssl.keystore.type";
    private const string TrustTypeSetting = "ssl.truststore.type";

    public ClientCertificates ClientCertificates { get; init; } = Read.PerBroker.Text("ssl.client.auth", "none", OneOf("required", "requested", "none"),
        "Whether clients must present a certificate: required, requested or none.") switch
    {
        "required" => ClientCertificates.Required,
        "requested" => ClientCertificates.Requested,
        _ => ClientCertificates.None,
    };

    public string PrincipalRules { get; } = Read.Text("ssl.principal.mapping.rules", "DEFAULT", null,
        "Rules that map a certificate's distinguished name to a principal.").OrNull() ?? "DEFAULT";

    private readonly (bool Tls12, bool Tls13) _versions = VersionsOf(Read.PerBroker.List(VersionsSetting, "TLSv1.2,TLSv1.3", ListOf(true, false),
        "Enabled TLS versions."));

    /// <summary>The certificate and key that this side presents.</summary>
    public StoreConfig KeyStore { get; init; } = new(
        TypeOf(KeyTypeSetting, Read.PerListener.Text(KeyTypeSetting, "JKS", null, "Format of the key store.")),
        Read.PerListener.Path.Text("ssl.keystore.location", null, null, "Path of the key store.").OrNull(),
        Read.PerListener.Password("ssl.keystore.password", "Password of the key store.").OrNull(),
        KeyPassword: Read.PerListener.Password("ssl.key.password", "Password of the private key.").OrNull(),
        Key: Read.PerListener.Password("ssl.keystore.key", "Private key as PEM text.").OrNull(),
        Certificates: Read.PerListener.Password("ssl.keystore.certificate.chain", "Certificate chain as PEM text.").OrNull());

    /// <summary>The trusted certificates. If it is not set, those of the operating system apply.</summary>
    public StoreConfig TrustStore { get; init; } = new(
        TypeOf(TrustTypeSetting, Read.PerListener.Text(TrustTypeSetting, "JKS", null, "Format of the trust store.")),
        Read.PerListener.Path.Text("ssl.truststore.location", null, null, "Path of the trust store.").OrNull(),
        Read.PerListener.Password("ssl.truststore.password", "Password of the trust store.").OrNull(),
        Read.PerListener.Password("ssl.truststore.certificates", "Trusted certificates as PEM text.").OrNull());

    public bool ChecksHosts { get; } = Read.PerBroker.Text("ssl.endpoint.identification.algorithm", "https", null,
        "Algorithm for verifying another broker's host name; empty disables verification.").Length > 0;

    public string CipherSuites { get; } = string.Join(',', Read.PerBroker.List("ssl.cipher.suites", "", ListOf(true, false),
        "Enabled cipher suites. An empty list selects the defaults."));

    /// <summary>Whether TLS 1.2 is enabled.</summary>
    public bool Offers12 => _versions.Tls12;

    /// <summary>Whether TLS 1.3 is enabled.</summary>
    public bool Offers13 => _versions.Tls13;

    /// <summary>Without the secrets.</summary>
    public override string ToString() => $"key store {KeyStore}, trust store {TrustStore}";

    private static (bool Tls12, bool Tls13) VersionsOf(string[] names)
    {
        // Java accepts the names of obsolete versions and disables those protocols.
        bool areKnown = Array.TrueForAll(names, name => name is "TLSv1.3" or "TLSv1.2" or "TLSv1.1" or "TLSv1" or "SSLv3" or "SSLv2Hello");
        (bool Tls12, bool Tls13) versions = (names.Contains("TLSv1.2"), names.Contains("TLSv1.3"));
        return areKnown && (versions.Tls12 || versions.Tls13) ? versions
            : throw new ConfigException(VersionsSetting, string.Join(',', names), "only TLSv1.2 and TLSv1.3 are offered");
    }

    private static string TypeOf(string setting, string type) => type.ToUpperInvariant() is ("JKS" or "PKCS12" or "PEM") and var known
        ? known
        : throw new ConfigException(setting, type.OrNull(), "it must be JKS, PKCS12 or PEM");
}
