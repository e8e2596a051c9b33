using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Compat.Platform.Files;

namespace Compat.Security.Tls;

/// <summary>
/// A local certificate authority for brokers without configured certificates. It is created once and kept, so that clients keep trusting
/// it. The broker's certificate is reissued when less than eleven months remain or the machine's names change.
/// </summary>
/// <param name="files">The file access.</param>
/// <param name="directory">Their directory.</param>
/// <param name="time">The clock.</param>
public sealed class OwnAuthority(SettingFiles files, string directory, TimeProvider time)
{
    private const string AuthorityName = "ca.pem";
    private const string ServerName = "server.pem";

    private const string Name = "Compat on this machine";
    private const string SharedName = "Compat cluster";

    // Stored certificates may lack this name, and those in a read-only directory must still work.
    private const string PodmanHost = "host.containers.internal";

    private static readonly TimeSpan LifeOfAuthority = TimeSpan.FromDays(3650);

    // Some systems reject certificates with a longer lifetime.
    private static readonly TimeSpan LifeOfServer = TimeSpan.FromDays(397);

    // Only a start renews the certificate, so it must last for as long as a broker may run.
    private static readonly TimeSpan WantedLife = TimeSpan.FromDays(335);
    private static readonly TimeSpan RequiredLife = TimeSpan.FromDays(30);

    // The copies of a shared authority must agree, whenever they are written.
    private static readonly DateTimeOffset StartOfShared = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset EndOfShared = StartOfShared.AddYears(100);

    // Five seconds: far longer than another process needs to write the files.
    private const int MaxAttempts = 250;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    // Clocks differ, also between a container and its host.
    private static readonly TimeSpan Tolerance = TimeSpan.FromDays(1);

    /// <summary>
    /// The authority's private key, if several nodes share it; null for a random one. Each node then writes its own copy of the
    /// authority's certificate, and every copy accepts every node. The key is not stored.
    /// </summary>
    public byte[]? SharedKey { get; init; }

    /// <summary>The certificate that clients have to trust.</summary>
    public string AuthorityFile => Path.Combine(directory, AuthorityName);

    /// <summary>The key store of the broker.</summary>
    public string ServerFile => Path.Combine(directory, ServerName);

    /// <summary>Says that <see cref="PrepareAsync"/> has replaced an authority that clients may trust; null if it has not.</summary>
    public string? Warning { get; private set; }

    private string KeyFile => Path.Combine(directory, "ca.key");

    private string LockFile => Path.Combine(directory, "ca.lock");

    /// <summary>Whether a listener's key store and trust store have the names and the common directory of an authority's files.</summary>
    public static bool AreItsFiles(string? keyStore, string? trustStore) =>
        Path.GetFileName(keyStore) == ServerName && trustStore == Path.Combine(Path.GetDirectoryName(keyStore)!, AuthorityName);

    /// <summary>Creates the missing or outdated certificates.</summary>
    /// <param name="names">Host names and addresses by which clients reach the broker.</param>
    /// <exception cref="IOException">A file cannot be read or written.</exception>
    public async Task PrepareAsync(IReadOnlyCollection<string> names)
    {
        names = [.. names.Select(Normalize).OfType<string>()];
        if (IsComplete(names, WantedLife))
        {
            return;
        }

        // New files look complete even if their flush has failed.
        string[] required = [.. names.Where(name => name != PodmanHost)];
        bool wasUsable = IsComplete(required, RequiredLife);
        try
        {
            // Several brokers may start at once, and they must share one authority.
            using IDisposable alone = await LockAsync();
            using X509Certificate2 authority = ReadAuthority(WantedLife) ?? ReplaceAuthority();
            if (!IsGood(authority, names, WantedLife))
            {
                MakeServer(authority, names);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException && wasUsable && IsComplete(required, RequiredLife))
        {
            // A read-only directory must not prevent a start with valid certificates.
        }
    }

    /// <summary>A name in the form that certificates use; null if it is not a valid host name, such as one with a label above 63 characters.</summary>
    private static string? Normalize(string name)
    {
        if (IPAddress.TryParse(name, out IPAddress? address))
        {
            // Remove the scope id.
            return new IPAddress(address.GetAddressBytes()).ToString();
        }

        try
        {
            string ascii = new IdnMapping().GetAscii(name);
            return Uri.CheckHostName(ascii) == UriHostNameType.Dns ? ascii : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    private async Task<IDisposable> LockAsync()
    {
        for (int attempt = 1; ; attempt++)
        {
            if (files.TryLock(LockFile) is { } alone)
            {
                return alone;
            }

            await (attempt < MaxAttempts ? Task.Delay(Pause, time) : throw new IOException($"{LockFile} cannot be locked"));
        }
    }

    private bool IsComplete(IReadOnlyCollection<string> names, TimeSpan life)
    {
        using X509Certificate2? authority = ReadAuthority(life);
        return authority is not null && IsGood(authority, names, life);
    }

    private X509Certificate2? ReadAuthority(TimeSpan life)
    {
        try
        {
            if (!files.Exists(AuthorityFile) || ReadKey() is not { } key)
            {
                return null;
            }

            var kept = X509Certificate2.CreateFromPem(Read(AuthorityFile), key);
            return IsValidFor(kept, life) ? kept : null;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return null;
        }
    }

    private string? ReadKey()
    {
        if (SharedKey is null)
        {
            return files.Exists(KeyFile) ? Read(KeyFile) : null;
        }

        using ECDsa key = CreateAuthorityKey();
        return key.ExportPkcs8PrivateKeyPem();
    }

    private ECDsa CreateAuthorityKey() => SharedKey is null
        ? ECDsa.Create(ECCurve.NamedCurves.nistP256)
        : ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = SharedKey });

    // A certificate begins in the future if the clock has been set back.
    private bool IsValidFor(X509Certificate2 certificate, TimeSpan life)
    {
        DateTime now = time.GetUtcNow().LocalDateTime;
        return certificate.NotBefore <= now && certificate.NotAfter - life > now;
    }

    private X509Certificate2 ReplaceAuthority()
    {
        // A key alone remains of a first start that was interrupted, so no client has its certificate.
        if (!files.Exists(AuthorityFile) && !files.Exists(ServerFile))
        {
            return MakeAuthority();
        }

        using X509Certificate2? former = ReadAuthority(TimeSpan.Zero);
        string cause = (former, SharedKey) switch
        {
            (not null, _) => "was about to expire",
            (_, not null) => "belongs to another cluster secret, or was damaged",
            _ => "was damaged, incomplete, expired or not yet valid",
        };
        X509Certificate2 authority = MakeAuthority();
        Warning = $"--secure has created a new certificate authority, because the former one {cause}. "
            + $"Clients with a copy of {AuthorityFile} need the new file";
        return authority;
    }

    private X509Certificate2 MakeAuthority()
    {
        using ECDsa key = CreateAuthorityKey();
        var request = new CertificateRequest($"CN={(SharedKey is null ? Name : SharedName)}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: true, pathLengthConstraint: 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        DateTimeOffset now = time.GetUtcNow();
        X509Certificate2 authority = SharedKey is null
            ? request.CreateSelfSigned(now - Tolerance, now + LifeOfAuthority)
            : request.CreateSelfSigned(StartOfShared, EndOfShared);

        // Write the key first, because the certificate is useless without it.
        if (SharedKey is null)
        {
            files.Write(KeyFile, Encoding.ASCII.GetBytes(key.ExportPkcs8PrivateKeyPem()), isSecret: true);
        }

        files.Write(AuthorityFile, Encoding.ASCII.GetBytes(authority.ExportCertificatePem()), isSecret: false);
        return authority;
    }

    private bool IsGood(X509Certificate2 authority, IReadOnlyCollection<string> names, TimeSpan life)
    {
        if (!files.Exists(ServerFile))
        {
            return false;
        }

        try
        {
            using X509Certificate2 kept = X509Certificate2.CreateFromPem(Read(ServerFile));
            return kept.IssuerName.RawData.AsSpan().SequenceEqual(authority.SubjectName.RawData)
                && kept.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().Any(extension =>
                    extension.KeyIdentifier is { } id && id.Span.SequenceEqual(authority.Extensions.OfType<X509SubjectKeyIdentifierExtension>().Single().SubjectKeyIdentifierBytes.Span))
                && IsValidFor(kept, life)
                && names.All(name => kept.MatchesHostname(name));
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    private void MakeServer(X509Certificate2 authority, IReadOnlyCollection<string> names)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256);
        var alternatives = new SubjectAlternativeNameBuilder();
        foreach (string name in names)
        {
            if (IPAddress.TryParse(name, out IPAddress? address))
            {
                alternatives.AddIpAddress(address);
            }
            else
            {
                alternatives.AddDnsName(name);
            }
        }

        request.CertificateExtensions.Add(alternatives.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));

        // Brokers connect to each other with the same certificate.
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(TrustAnchors.ServerAuthentication), new Oid(TrustAnchors.ClientAuthentication)], critical: false));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(authority, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        DateTimeOffset now = time.GetUtcNow();

        // A certificate can neither precede nor outlive its authority.
        DateTimeOffset start = now - Tolerance > authority.NotBefore ? now - Tolerance : authority.NotBefore;
        DateTimeOffset endOfAuthority = authority.NotAfter;
        DateTimeOffset end = now + LifeOfServer < endOfAuthority ? now + LifeOfServer : endOfAuthority;
        using X509Certificate2 made = request.Create(authority, start, end, RandomNumberGenerator.GetBytes(16));

        // The copies of a shared authority differ in their signatures, and a peer trusts only its own.
        string issuer = SharedKey is null ? $"{authority.ExportCertificatePem()}\n" : "";
        files.Write(ServerFile, Encoding.ASCII.GetBytes($"{made.ExportCertificatePem()}\n{issuer}{key.ExportPkcs8PrivateKeyPem()}\n"), isSecret: true);
    }

    private string Read(string path) => Encoding.ASCII.GetString(files.Read(path));
}
