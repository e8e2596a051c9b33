using System.Net.Security;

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

        if (OperatingSystem.IsWindows() || OperatingSystem.IsMacOS() || OperatingSystem.IsAndroid() || OperatingSystem.IsIOS() || OperatingSystem.IsTvOS())
        {
            throw new StoreException("ssl.cipher.suites works on Linux only; elsewhere the operating system chooses");
        }

        return new CipherSuitesPolicy(list.Split(',').Select(name => Enum.TryParse(name, out TlsCipherSuite suite) && !char.IsDigit(name[0])
            ? suite
            : throw new StoreException($"ssl.cipher.suites names {name}, which is not known")));
    }
}
