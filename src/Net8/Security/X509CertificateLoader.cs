namespace System.Security.Cryptography.X509Certificates;

/// <summary>Microsoft.Bcl.Cryptography has this class too, but it would upgrade the application's System.Formats.Asn1.</summary>
internal static class X509CertificateLoader
{
    public static X509Certificate2 LoadCertificate(ReadOnlySpan<byte> data) =>
        !data.IsEmpty && X509Certificate2.GetCertContentType(data) == X509ContentType.Cert
            ? new X509Certificate2(data)
            : throw new CryptographicException("The data is not an X.509 certificate.");

    public static X509Certificate2 LoadPkcs12(byte[] data, string? password) => new(data, password);

    /// <summary>.NET 8 applies only its own limits.</summary>
    public static X509Certificate2Collection LoadPkcs12Collection(byte[] data, string? password, X509KeyStorageFlags flags, Pkcs12LoaderLimits _)
    {
        X509Certificate2Collection certificates = [];
        certificates.Import(data, password, flags);
        return certificates;
    }
}
