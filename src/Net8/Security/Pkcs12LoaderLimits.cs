namespace System.Security.Cryptography.X509Certificates;

/// <summary>.NET 8 does not limit the certificates of a store, which is what the broker asks of later runtimes.</summary>
internal sealed class Pkcs12LoaderLimits(Pkcs12LoaderLimits? copyFrom)
{
    public static Pkcs12LoaderLimits Defaults { get; } = new(null);

    public int? MaxCertificates { get; init; } = copyFrom?.MaxCertificates;
}
