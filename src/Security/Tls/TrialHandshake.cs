using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Compat.Platform;
using Compat.Platform.Network;

namespace Compat.Security.Tls;

/// <summary>
/// Proves with a handshake in memory that a listener can serve a client. The TLS library checks only during a handshake whether it has a
/// cipher suite for the key, and whether the machine's policy allows the certificate.
/// </summary>
internal static class TrialHandshake
{
    private const int CommonRsaBits = 2048;

    /// <summary>Tries chosen cipher suites, protocols and unusual certificates. Other settings always work, so they cost no time at a start.</summary>
    /// <exception cref="StoreException">The handshake fails.</exception>
    public static void Check(SslServerAuthenticationOptions listener)
    {
        SslStreamCertificateContext own = listener.ServerCertificateContext!;
        bool isCommon = IsCommon(own.TargetCertificate) && own.IntermediateCertificates.All(IsCommon);

        // A server on macOS or Windows 10 has no TLS 1.3.
        bool mayLackProtocol = !Capabilities.HasOpenSsl && listener.EnabledSslProtocols == SslProtocols.Tls13;
        if (isCommon && !mayLackProtocol && listener.CipherSuitesPolicy is null)
        {
            return;
        }

        if (Task.Run(() => FindProblemAsync(listener)).GetAwaiter().GetResult() is not { } problem)
        {
            return;
        }

        string advice = isCommon
            ? $"ssl.cipher.suites needs an ECDHE suite for the {own.TargetCertificate.PublicKey.Oid.FriendlyName} key, or one of TLS 1.3"
            : $"use certificates with SHA-256 and a key of P-256 or of RSA with {CommonRsaBits} bits, and check ssl.cipher.suites";
        if (isCommon && mayLackProtocol)
        {
            advice = "add TLSv1.2 to ssl.enabled.protocols";
        }

        throw new StoreException($"no client could complete a TLS handshake ({problem}); {advice}");
    }

    private static bool IsCommon(X509Certificate2 certificate)
    {
        // RSA and ECDSA, each with SHA-256 or SHA-384.
        if (certificate.SignatureAlgorithm.Value
            is not ("1.2.840.113549.1.1.11" or "1.2.840.113549.1.1.12" or "1.2.840.10045.4.3.2" or "1.2.840.10045.4.3.3"))
        {
            return false;
        }

        const string EncodedP256 = "06082A8648CE3D030107";
        using RSA? rsa = certificate.GetRSAPublicKey();
        return rsa is null ? certificate.GetKeyAlgorithmParametersString() == EncodedP256 : rsa.KeySize >= CommonRsaBits;
    }

    private static async Task<string?> FindProblemAsync(SslServerAuthenticationOptions listener)
    {
        var server = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = listener.ServerCertificateContext,
            EnabledSslProtocols = listener.EnabledSslProtocols,
            CipherSuitesPolicy = listener.CipherSuitesPolicy,
            AllowTlsResume = false,
        };
        var client = new SslClientAuthenticationOptions
        {
            TargetHost = "",
            EnabledSslProtocols = listener.EnabledSslProtocols,
            CipherSuitesPolicy = listener.CipherSuitesPolicy,
            AllowTlsResume = false,
            CertificateChainPolicy = new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck },
            RemoteCertificateValidationCallback = (_, shown, _, _) => listener.ServerCertificateContext!.TargetCertificate.Equals(shown),
        };
        var nowhere = new IPEndPoint(IPAddress.None, 0);
        (MemoryChannel clientEnd, MemoryChannel serverEnd) = MemoryChannel.CreatePair(nowhere, nowhere);
        using (clientEnd)
        using (serverEnd)
        {
            string?[] problems = await Task.WhenAll(
                RunAsync(serverEnd, tls => tls.AuthenticateAsServerAsync(server)),
                RunAsync(clientEnd, tls => tls.AuthenticateAsClientAsync(client)));
            return problems[0] ?? problems[1];
        }
    }

    private static async Task<string?> RunAsync(MemoryChannel channel, Func<SslStream, Task> handshake)
    {
        await using var tls = new SslStream(new ChannelStream(channel, new TlsUse()));
        try
        {
            await handshake(tls);
            return null;
        }
        catch (Exception e)
        {
            return e.GetBaseException().Message.TrimEnd('.');
        }
        finally
        {
            // The other side must not wait for more.
            channel.FinishSending();
        }
    }
}
