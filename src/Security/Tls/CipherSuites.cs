using System.Net.Security;
using System.Security.Authentication;
using Compat.Platform;
using Compat.Security.Configuration;

namespace Compat.Security.Tls;

/// <summary>Parses ssl.cipher.suites. Java and .NET both use the standard names of the suites.</summary>
internal static class CipherSuites
{
    /// <summary>The policy for a comma-separated list; null for the default suites.</summary>
    /// <exception cref="StoreException">A suite is unknown, or the platform does not allow a choice.</exception>
    public static CipherSuitesPolicy? PolicyOf(string list)
    {
        if (list.Length == 0)
        {
            return null;
        }

        if (!Capabilities.HasOpenSsl)
        {
            throw new StoreException("ssl.cipher.suites works on Linux only; elsewhere the operating system chooses");
        }

        return new CipherSuitesPolicy(Parse(list));
    }

    /// <summary>The enabled versions that have a suite. The runtime fails every handshake if an enabled version has none.</summary>
    /// <exception cref="StoreException">No version is left.</exception>
    public static SslProtocols ProtocolsOf(TlsConfig config)
    {
        SslProtocols enabled = (config.Offers12 ? SslProtocols.Tls12 : 0) | (config.Offers13 ? SslProtocols.Tls13 : 0);
        if (config.CipherSuites.Length == 0)
        {
            return enabled;
        }

        SslProtocols usable = SslProtocols.None;
        foreach (TlsCipherSuite suite in Parse(config.CipherSuites))
        {
            bool isOfTls13 = suite is >= TlsCipherSuite.TLS_AES_128_GCM_SHA256 and <= TlsCipherSuite.TLS_AES_128_CCM_8_SHA256;
            usable |= enabled & (isOfTls13 ? SslProtocols.Tls13 : SslProtocols.Tls12);
        }

        if (usable == SslProtocols.None)
        {
            throw new StoreException("ssl.cipher.suites has no suite for a TLS version in ssl.enabled.protocols");
        }

        return usable;
    }

    private static List<TlsCipherSuite> Parse(string list)
    {
        // Java lists this signal among its suites. OpenSSL sends it by itself.
        const string RenegotiationSignal = "TLS_EMPTY_RENEGOTIATION_INFO_SCSV";
        List<TlsCipherSuite> suites = [];
        foreach (string name in list.Split(',').Where(name => name != RenegotiationSignal))
        {
            if (!Enum.TryParse(name, out TlsCipherSuite suite) || !char.IsLetter(name[0]))
            {
                throw new StoreException($"ssl.cipher.suites names {name}, which is not known");
            }

            suites.Add(suite);
        }

        return suites;
    }
}
