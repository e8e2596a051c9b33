using System.Security.Cryptography.X509Certificates;

namespace Compat.Tests;

/// <summary>Certificates that tests show in a handshake.</summary>
internal static class TestCertificates
{
    /// <summary>Windows cannot use an in-memory key for TLS, so there the result is a copy with a stored key.</summary>
    public static X509Certificate2 ForTls(this X509Certificate2 certificate)
    {
        if (!OperatingSystem.IsWindows())
        {
            return certificate;
        }

#if NET9_0_OR_GREATER
        return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null);
#else
        return new X509Certificate2(certificate.Export(X509ContentType.Pkcs12));
#endif
    }
}
