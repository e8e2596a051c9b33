namespace Compat.Security.Configuration;

/// <summary>Whether clients show a certificate.</summary>
public enum ClientCertificates
{
    /// <summary>They are not asked.</summary>
    None,

    /// <summary>They may.</summary>
    Requested,

    /// <summary>They have to.</summary>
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
    /// <summary>Whether there is anything in it.</summary>
    public bool IsSet => Location is not null || Certificates is not null;

    /// <summary>Without the secrets.</summary>
    public override string ToString() => Location ?? "the certificates in the settings";
}

/// <summary>How one listener encrypts. Two that are equal lead to the same certificates.</summary>
public sealed record TlsConfig
{
    private static readonly string[] Versions = ["TLSv1.2", "TLSv1.3"];

    // Java accepts these names and disables the protocols.
    private static readonly string[] ObsoleteVersions = ["TLSv1.1", "TLSv1", "SSLv3", "SSLv2Hello"];

    /// <summary>The certificate and key that this node shows.</summary>
    public required StoreConfig KeyStore { get; init; }

    /// <summary>Whom it trusts; what the operating system does if it is not set.</summary>
    public required StoreConfig TrustStore { get; init; }

    /// <summary>ssl.client.auth.</summary>
    public required ClientCertificates ClientCertificates { get; init; }

    /// <summary>ssl.principal.mapping.rules.</summary>
    public required string PrincipalRules { get; init; }

    /// <summary>ssl.enabled.protocols: whether TLS 1.2 is offered.</summary>
    public required bool Offers12 { get; init; }

    /// <summary>ssl.enabled.protocols: whether TLS 1.3 is offered.</summary>
    public required bool Offers13 { get; init; }

    /// <summary>ssl.cipher.suites, with commas between them; empty for the default ones.</summary>
    public required string CipherSuites { get; init; }

    /// <summary>ssl.endpoint.identification.algorithm: whether the certificate of another node has to be for the host that was dialled.</summary>
    public required bool ChecksHosts { get; init; }

    /// <summary>Without the secrets.</summary>
    public override string ToString() => $"key store {KeyStore}, trust store {TrustStore}";

    /// <summary>Reads the settings of a client or a listener.</summary>
    /// <param name="settings">The settings.</param>
    /// <param name="readsClientAuth">Whether ssl.client.auth applies.</param>
    public static TlsConfig From(SecurityValues settings, bool readsClientAuth = false)
    {
        string? Text(string name) => settings.Text(name);
        string TypeOf(string name) => Text(name)?.ToUpperInvariant() is ("JKS" or "PKCS12" or "PEM") and var known
            ? known
            : throw settings.Invalid(name, Text(name), "a store is JKS, PKCS12 or PEM");
        string[] versions = settings.List("ssl.enabled.protocols");
        if (versions.Except(Versions).Except(ObsoleteVersions).Any() || !versions.Intersect(Versions).Any())
        {
            throw settings.Invalid("ssl.enabled.protocols", string.Join(',', versions), $"only {string.Join(" and ", Versions)} are offered");
        }

        return new TlsConfig
        {
            KeyStore = new StoreConfig(
                TypeOf("ssl.keystore.type"), Text("ssl.keystore.location"), Text("ssl.keystore.password"),
                Text("ssl.keystore.certificate.chain"), Text("ssl.keystore.key"), Text("ssl.key.password")),
            TrustStore = new StoreConfig(
                TypeOf("ssl.truststore.type"), Text("ssl.truststore.location"), Text("ssl.truststore.password"), Text("ssl.truststore.certificates")),
            ClientCertificates = readsClientAuth ? Enum.Parse<ClientCertificates>(Text("ssl.client.auth")!, ignoreCase: true) : ClientCertificates.None,
            PrincipalRules = Text("ssl.principal.mapping.rules") ?? "DEFAULT",
            Offers12 = versions.Contains("TLSv1.2"),
            Offers13 = versions.Contains("TLSv1.3"),
            CipherSuites = string.Join(',', settings.List("ssl.cipher.suites")),
            ChecksHosts = Text("ssl.endpoint.identification.algorithm") is not null,
        };
    }
}
