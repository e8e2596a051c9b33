using System.Net.Security;

namespace Compat.Security.Tls;

/// <summary>Reads ssl.cipher.suites. Java's names of the suites are those of the standards, as .NET's are.</summary>
internal static class CipherSuites
{
    /// <summary>The policy for a list with commas; null for the default suites.</summary>
    /// <exception cref="StoreException">A suite does not exist, or the platform does not let one choose.</exception>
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
