using Compat.Brokers.Configuration;
using Compat.Security.Configuration;
using Compat.Security.Kerberos;
using Compat.Security.Sasl;
using Compat.Security.Tls;

namespace Compat.Brokers.Hosting;

/// <summary>A listener's requirements for its clients.</summary>
/// <param name="HasTls">Whether it uses TLS.</param>
/// <param name="OwnAuthority">The certificate to trust, if <c>--secure</c> created it.</param>
/// <param name="NeedsCertificate">Whether clients must have certificates.</param>
/// <param name="Mechanisms">Its SASL mechanisms, the one that most likely works first.</param>
public sealed record ListenerRequirements(bool HasTls, string? OwnAuthority, bool NeedsCertificate, List<string> Mechanisms);

/// <summary>This part describes listeners, for the console's example programs.</summary>
public sealed partial class ConsoleHost
{
    /// <summary>A listener's requirements for a user's clients.</summary>
    public ListenerRequirements RequirementsOf(string listener, string user)
    {
        ListenerSecurityConfig? security = Config.Security?.ByListener.GetValueOrDefault(listener);
        TlsConfig? tls = security?.Tls;
        return new ListenerRequirements(
            tls is not null,
            OwnAuthority.AreItsFiles(tls?.KeyStore.Location, tls?.TrustStore.Location) ? tls!.TrustStore.Location : null,
            tls?.ClientCertificates == ClientCertificates.Required,
            [.. (security?.Sasl?.Enabled ?? []).OrderBy(Rank)]);

        // A user who has SCRAM credentials is probably unknown to PLAIN.
        int Rank(string mechanism) =>
            mechanism == "PLAIN" ? 1
            : mechanism is OAuthConfig.Mechanism or KerberosIdentity.Mechanism ? 3
            : Image.Retained.FindCredential(ScramHash.Of(mechanism).Mechanism, user) is null ? 2 : 0;
    }
}
