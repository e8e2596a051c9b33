using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Compat.Security.Tls;

/// <summary>
/// The certificates of a trust store, with Java's rules: every entry is a trust anchor, whether it is a root or not, and an anchor's own dates are not checked.
/// </summary>
/// <param name="anchors">The entries; null to use the operating system's.</param>
internal sealed class TrustAnchors(X509Certificate2Collection? anchors)
{
    // Java refuses a handshake message above 32 KiB.
    private const int MaxNameBytes = 30_000;
    internal const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    internal const string ClientAuthentication = "1.3.6.1.5.5.7.3.2";
    private const X509ChainStatusFlags NoTrustedRoot = X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;

    /// <summary>The anchors whose names are sent to clients for choosing a certificate; null if there are none, or too many for a handshake.</summary>
    public X509Certificate2Collection? Advertised => anchors?.Sum(anchor => anchor.SubjectName.RawData.Length + sizeof(ushort)) <= MaxNameBytes ? anchors : null;

    /// <summary>A new policy for building chains to the anchors.</summary>
    public X509ChainPolicy CreatePolicy()
    {
        var policy = new X509ChainPolicy
        {
            RevocationMode = X509RevocationMode.NoCheck,

            // A certificate may name an address for its issuer. A peer must not choose what this machine connects to.
            DisableCertificateDownloads = true,
        };
        if (anchors is not null)
        {
            policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            policy.CustomTrustStore.AddRange(anchors);
            policy.ExtraStore.AddRange(anchors);
        }

        return policy;
    }

    /// <summary>The faults of a client's certificate, given the issuers that the client sent.</summary>
    public X509ChainStatusFlags FaultsOfClient(X509Certificate2 certificate, X509Certificate2Collection issuers) => FaultsOf(certificate, issuers, ClientAuthentication);

    /// <summary>Whether a server's certificate with these issuers is trusted, ignoring the host name.</summary>
    public bool TrustsServer(X509Certificate2 certificate, X509Certificate2Collection issuers) =>
        FaultsOf(certificate, issuers, ServerAuthentication) == X509ChainStatusFlags.NoError;

    /// <summary>The remaining faults of a chain that the runtime has rejected. Only the part up to the first anchor counts.</summary>
    public X509ChainStatusFlags FaultsOf(X509Chain chain)
    {
        X509ChainStatusFlags below = X509ChainStatusFlags.NoError;
        for (int i = 0; i < chain.ChainElements.Count; i++)
        {
            X509ChainElement element = chain.ChainElements[i];
            X509ChainStatusFlags own = element.ChainElementStatus.Aggregate(X509ChainStatusFlags.NoError, (all, status) => all | status.Status);
            if (IsAnchor(element.Certificate))
            {
                // An anchor that signs other certificates still has to be an authority.
                return i == 0 ? X509ChainStatusFlags.NoError : (below | (own & ~X509ChainStatusFlags.NotTimeValid)) & ~NoTrustedRoot;
            }

            below |= own;
        }

        return below == X509ChainStatusFlags.NoError ? X509ChainStatusFlags.PartialChain : below;
    }

    /// <summary>The reason for a refusal, for the log.</summary>
    public static string Describe(X509ChainStatusFlags faults) => "its certificate is not trusted: " + (
        IsIssuerUnknown(faults) ? "neither it nor its issuer is in the trust store"
        : faults.HasFlag(X509ChainStatusFlags.NotTimeValid) ? "it or its issuer has expired or is not valid yet"
        : faults.ToString());

    /// <summary>Whether the chain reaches no anchor.</summary>
    public static bool IsIssuerUnknown(X509ChainStatusFlags faults) => (faults & NoTrustedRoot) != 0;

    private X509ChainStatusFlags FaultsOf(X509Certificate2 certificate, X509Certificate2Collection issuers, string usage)
    {
        using var chain = new X509Chain { ChainPolicy = CreatePolicy() };
        chain.ChainPolicy.ExtraStore.AddRange(issuers);
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(usage));
        return chain.Build(certificate) ? X509ChainStatusFlags.NoError : FaultsOf(chain);
    }

    // X509Certificate.Equals compares only issuer and serial number, which anyone can copy into a certificate.
    private bool IsAnchor(X509Certificate2 certificate) =>
        anchors is not null && anchors.Any(anchor => anchor.RawDataMemory.Span.SequenceEqual(certificate.RawDataMemory.Span));
}
