using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Compat.Security.Tests;

/// <summary>
/// Key and trust stores made by openssl and Java's keytool, valid for a hundred years: a server's for localhost, and a client's, CN=alice,OU=Dev,O=Test. The password
/// of a store is store-pw, that of a key of its own key-pw.
/// </summary>
internal static class TestStores
{
    public const string Password = "store-pw";
    public const string KeyPassword = "key-pw";

    public static string PathOf(string name) => Path.Combine(Directory(), name);

    public static X509Certificate2 Alice => X509Certificate2.CreateFromPemFile(PathOf("alice.pem")).ForTls();

    public static X509Certificate2 Authority => X509CertificateLoader.LoadCertificateFromFile(PathOf("ca.pem"));

    /// <summary>A certificate that nobody knows the issuer of.</summary>
    public static X509Certificate2 Stranger => X509Certificate2.CreateFromPemFile(PathOf("server.pem")).ForTls();

    /// <summary>A certificate of an unknown issuer, which says where the issuer's own certificate is.</summary>
    public static X509Certificate2 WithIssuerAt(string url)
    {
        DateTimeOffset from = DateTimeOffset.UnixEpoch;
        DateTimeOffset to = from.AddYears(200);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var issuer = new CertificateRequest("CN=issuer", key, HashAlgorithmName.SHA256);
        issuer.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, false, 0, critical: true));
        using X509Certificate2 authority = issuer.CreateSelfSigned(from, to);
        var request = new CertificateRequest("CN=mallory", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension(null, [url]));
        using X509Certificate2 bare = request.Create(authority, from, to, [1]);
        return bare.CopyWithPrivateKey(key).ForTls();
    }

    /// <summary>The settings of a key store for all listeners.</summary>
    public static string[] KeyStore(string kind) => kind switch
    {
        "JKS" => ["ssl.keystore.type=JKS", $"ssl.keystore.location={PathOf("server.jks")}", $"ssl.keystore.password={Password}", $"ssl.key.password={KeyPassword}"],
        // As compose files have it, whose stores are of the kind that keytool makes today.
        "PKCS12 called JKS" => [$"ssl.keystore.location={PathOf("server.p12")}", $"ssl.keystore.password={Password}"],
        "PKCS12" => ["ssl.keystore.type=PKCS12", $"ssl.keystore.location={PathOf("server.p12")}", $"ssl.keystore.password={Password}"],
        "PEM" => ["ssl.keystore.type=PEM", $"ssl.keystore.location={PathOf("server.pem")}"],
        "encrypted PEM" => ["ssl.keystore.type=PEM", $"ssl.keystore.location={PathOf("server-encrypted.pem")}", $"ssl.key.password={KeyPassword}"],
        "PEM in settings" => ["ssl.keystore.type=PEM", $"ssl.keystore.certificate.chain={Text("server.pem", "CERTIFICATE")}", $"ssl.keystore.key={Text("server.pem", "PRIVATE KEY")}"],
        "PEM without its type" => [$"ssl.keystore.location={PathOf("server.pem")}"],
        "PEM of Windows, in UTF-16" => ["ssl.keystore.type=PEM", Locate("ssl.keystore.location=utf16.pem")],
        "PEM with its chain before it" => ["ssl.keystore.type=PEM", Locate("ssl.keystore.location=chain-first.pem")],
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };

    /// <summary>A setting with the path of the store that it names, which is made if it is one that somebody has spoiled.</summary>
    public static string Locate(string setting)
    {
        if (setting.Split('=') is not ["ssl.keystore.location", var name] || name.Contains('/', StringComparison.Ordinal))
        {
            return setting;
        }

        byte[]? content = name switch
        {
            "utf16.pem" => [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(File.ReadAllText(PathOf("server.pem")))],
            "chain-first.pem" => [.. File.ReadAllBytes(PathOf("ca.pem")), .. File.ReadAllBytes(PathOf("server.pem"))],
            "mixed.pem" => Encoding.ASCII.GetBytes(Text("alice.pem", "CERTIFICATE") + Text("server.pem", "PRIVATE KEY")),
            "old-encryption.pem" => Encoding.ASCII.GetBytes(
                Text("server.pem", "CERTIFICATE") + "\n-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\nAAAA\n-----END RSA PRIVATE KEY-----\n"),
            "store.jceks" => [0xCE, 0xCE, 0xCE, 0xCE, 0, 0, 0, 2, 0, 0, 0, 0, .. new byte[20]],
            _ => null,
        };
        if (content is null)
        {
            return $"ssl.keystore.location={PathOf(name)}";
        }

        string path = Path.Combine(System.IO.Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "stores")).FullName, name);
        File.WriteAllBytes(path, content);
        return $"ssl.keystore.location={path}";
    }

    /// <summary>The settings of a trust store for all listeners.</summary>
    public static string[] TrustStore(string kind) => kind switch
    {
        "JKS" => ["ssl.truststore.type=JKS", $"ssl.truststore.location={PathOf("trust.jks")}", $"ssl.truststore.password={Password}"],
        "PKCS12" => ["ssl.truststore.type=PKCS12", $"ssl.truststore.location={PathOf("trust.p12")}", $"ssl.truststore.password={Password}"],
        _ => ["ssl.truststore.type=PEM", $"ssl.truststore.location={PathOf("ca.pem")}"],
    };

    // In one line, as a properties file joins them.
    private static string Text(string file, string label)
    {
        string[] lines = File.ReadAllLines(PathOf(file));
        bool isInside = false;
        return string.Concat(lines.Where(line => (isInside = line == $"-----BEGIN {label}-----" || (isInside && !line.StartsWith("-----BEGIN", StringComparison.Ordinal)))));
    }

    private static string Directory([CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here)!, "Stores");
}
