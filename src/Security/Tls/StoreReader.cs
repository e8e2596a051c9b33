using System.Security.Cryptography;
using System.Security.Cryptography.Pkcs;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Compat.Platform;
using Compat.Platform.Files;
using Compat.Security.Configuration;

namespace Compat.Security.Tls;

/// <summary>A certificate with its private key, and its issuer chain.</summary>
internal sealed record KeyAndChain(X509Certificate2 Certificate, X509Certificate2Collection Chain);

/// <summary>
/// Reads key and trust stores: PEM in a file or in the settings, PKCS12 and JKS. The content determines the format, because Java accepts
/// PKCS12 declared as JKS and the reverse, and PEM files are often configured without ssl.keystore.type.
/// </summary>
internal static partial class StoreReader
{
    private const int MinStoreBytes = 4;
    private const string PemMark = "-----BEGIN ";
    private const string KeyMark = "PRIVATE KEY-----";

    // A PKCS12 file is a sequence that begins with the number 3.
    private const byte Asn1Sequence = 0x30;
    private const int MaxHeaderBytes = 10;

    private static ReadOnlySpan<byte> Pkcs12Version => [2, 1, 3];

    // The runtime's default is 200 certificates. The size limit of setting files bounds them here.
    private static Pkcs12LoaderLimits Pkcs12Limits => new(Pkcs12LoaderLimits.Defaults) { MaxCertificates = null };

    /// <summary>The key that a node presents, with its certificates.</summary>
    /// <exception cref="StoreException">There is none, or it cannot be read.</exception>
    public static KeyAndChain ReadKey(StoreConfig store, SettingFiles files) => Explain(store, () =>
    {
        (byte[] bytes, string? pem) = Open(store, files);
        KeyAndChain found = pem is not null ? ReadPemKey(store, WithKeyFile(store, pem, files))
            : JksStore.IsJks(bytes) ? JksStore.Read(bytes, store.Password).Key(store.KeyPassword ?? store.Password)
            : KeyAmong(ReadPkcs12(bytes, store.Password, X509KeyStorageFlags.Exportable));

        return Capabilities.NeedsStoredTlsKeys ? ForWindows(found) : found;
    });

    /// <summary>
    /// Windows cannot use an in-memory key for TLS. The runtime also adds the chain to the user's certificate store permanently.
    /// Windows never sends a root, so the root is left out.
    /// </summary>
    internal static KeyAndChain ForWindows(KeyAndChain key) => new(
        X509CertificateLoader.LoadPkcs12(key.Certificate.Export(X509ContentType.Pfx), null),
        [.. key.Chain.Where(issuer => issuer.Subject != issuer.Issuer)]);

    /// <summary>The certificates that a node trusts.</summary>
    /// <exception cref="StoreException">There are none, or they cannot be read.</exception>
    public static X509Certificate2Collection ReadTrusted(StoreConfig store, SettingFiles files) => Explain(store, () =>
    {
        (byte[] bytes, string? pem) = Open(store, files);
        X509Certificate2Collection trusted = pem is not null ? ReadCertificates(pem)
            : JksStore.IsJks(bytes) ? JksStore.Read(bytes, store.Password).Trusted
            : ReadTrustedPkcs12(bytes, store.Password);
        return trusted.Count > 0 ? trusted : throw new StoreException("there is no certificate in it");
    });

    /// <summary>The content of a store, and the same as text if it is PEM.</summary>
    private static (byte[] Bytes, string? Pem) Open(StoreConfig store, SettingFiles files)
    {
        if (store.Certificates is { } setting)
        {
            return ([], Unfold(setting));
        }

        byte[] bytes = files.Read(store.Location!);
        string text = bytes.Length < MinStoreBytes ? throw new StoreException("it is empty")
            : JksStore.IsJks(bytes) || IsPkcs12(bytes) ? ""
            : ReadLeniently(bytes);
        return (bytes, text.Contains(PemMark, StringComparison.Ordinal) ? Unfold(text) : null);
    }

    // PEM blocks are ASCII, and any bytes may stand between them.
    private static string ReadLeniently(byte[] bytes)
    {
        using var reader = new StreamReader(new MemoryStream(bytes));
        return reader.ReadToEnd();
    }

    private static string WithKeyFile(StoreConfig store, string pem, SettingFiles files) =>
        store.KeyLocation is { } path && !pem.Contains(KeyMark, StringComparison.Ordinal) ? $"{pem}\n{Unfold(ReadLeniently(files.Read(path)))}" : pem;

    private static KeyAndChain ReadPemKey(StoreConfig store, string pem)
    {
        string key = store.Certificates is null ? pem : Unfold(store.Key ?? throw new StoreException("ssl.keystore.certificate.chain needs ssl.keystore.key"));
        X509Certificate2Collection all = ReadCertificates(pem);
        string? problem = all.Count == 0 ? "there is no certificate in it"
            : !key.Contains(KeyMark, StringComparison.Ordinal) ? "there is no private key in it"
            : key.Contains("Proc-Type: 4,ENCRYPTED", StringComparison.Ordinal) ? "its key is encrypted in a form that Java cannot read either; convert it with openssl pkcs8 -topk8"
            : null;
        if (problem is not null)
        {
            throw new StoreException(problem);
        }

        string? password = !key.Contains("BEGIN ENCRYPTED PRIVATE KEY", StringComparison.Ordinal) ? null
            : store.KeyPassword ?? throw new StoreException("its key is encrypted, and ssl.key.password is not set");

        // The node's certificate is normally first, but the chain may be in reverse order.
        X509Certificate2 own = all.Select(certificate => TryAddKey(certificate, key, password)).FirstOrDefault(found => found is not null)
            ?? throw new StoreException(password is null ? "its key is damaged, or not that of a certificate in it" : "the password of its key is wrong (ssl.key.password), or it is not that of a certificate in it");
        return new KeyAndChain(own, [.. all.Where(certificate => !certificate.RawDataMemory.Span.SequenceEqual(own.RawDataMemory.Span))]);
    }

    private static X509Certificate2? TryAddKey(X509Certificate2 certificate, string key, string? password)
    {
        try
        {
            string pem = certificate.ExportCertificatePem();
            return password is null ? X509Certificate2.CreateFromPem(pem, key) : X509Certificate2.CreateFromEncryptedPem(pem, key, password);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return null;
        }
    }

    private static X509Certificate2Collection ReadCertificates(string pem)
    {
        X509Certificate2Collection certificates = [];
        certificates.ImportFromPem(pem);
        return certificates;
    }

    private static X509Certificate2Collection ReadPkcs12(byte[] bytes, string? password, X509KeyStorageFlags flags) =>
        IsPkcs12(bytes)
            ? X509CertificateLoader.LoadPkcs12Collection(bytes, password, flags, Pkcs12Limits)
            : throw new StoreException("it is neither a PKCS12 nor a JKS store, and there is no PEM in it");

    /// <summary>
    /// In a store with keys Java trusts their own certificates and the marked entries, but not the issuers in a key's chain. A store without keys has no such
    /// chains, so all its certificates count, also without the mark that only keytool writes.
    /// </summary>
    private static X509Certificate2Collection ReadTrustedPkcs12(byte[] bytes, string? password)
    {
        X509Certificate2Collection all = ReadPkcs12(bytes, password, X509KeyStorageFlags.DefaultKeySet);
        X509Certificate2[] ofKeys = [.. all.Where(certificate => certificate.HasPrivateKey)];
        return ofKeys.Length == 0 ? all : [.. ofKeys, .. ReadMarked(bytes, password)];
    }

    /// <summary>The certificates that keytool has marked as trusted. The loader drops that mark, but has already checked the password and the iteration counts.</summary>
    private static IEnumerable<X509Certificate2> ReadMarked(byte[] bytes, string? password)
    {
        const string TrustedKeyUsage = "2.16.840.1.113894.746875.1.1";
        IReadOnlyList<Pkcs12SafeContents> safes = Pkcs12Info.Decode(bytes, out _).AuthenticatedSafe;
        foreach (Pkcs12SafeContents safe in safes.Where(safe => safe.ConfidentialityMode == Pkcs12ConfidentialityMode.Password))
        {
            safe.Decrypt(password ?? "");
        }

        return safes.SelectMany(safe => safe.GetBags()).OfType<Pkcs12CertBag>()
            .Where(bag => bag.Attributes.Cast<CryptographicAttributeObject>().Any(attribute => attribute.Oid.Value == TrustedKeyUsage))
            .Select(bag => bag.GetCertificate());
    }

    private static bool IsPkcs12(byte[] bytes) =>
        bytes[0] == Asn1Sequence && bytes.AsSpan(0, Math.Min(bytes.Length, MaxHeaderBytes)).IndexOf(Pkcs12Version) > 0;

    private static KeyAndChain KeyAmong(X509Certificate2Collection all)
    {
        X509Certificate2 own = all.FirstOrDefault(certificate => certificate.HasPrivateKey) ?? throw new StoreException("there is no private key in it");
        return new KeyAndChain(own, [.. all.Where(certificate => certificate != own)]);
    }

    /// <summary>A multi-line setting arrives as one line, but each PEM boundary needs its own line.</summary>
    private static string Unfold(string text) => Mark().Replace(text.Replace("\\n", "\n", StringComparison.Ordinal), "\n$0\n");

    private static T Explain<T>(StoreConfig store, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is StoreException or CryptographicException or IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException or InvalidOperationException)
        {
            // An I/O error already names the file.
            throw new StoreException(e is IOException ? e.Message : $"{store}: {e.Message.TrimEnd('.')}", e);
        }
    }

    [GeneratedRegex("-----(BEGIN|END) [A-Z0-9 ]+-----", RegexOptions.CultureInvariant)]
    private static partial Regex Mark();
}
