using System.Security.Authentication;

namespace Compat.Tests;

/// <summary>What only some operating systems have. Each Require method skips the test where its feature is missing.</summary>
internal static class SystemFeatures
{
    private const int FirstWindowsBuildWithTls13 = 20348;

    /// <summary>The newest version that a .NET server offers here.</summary>
    public static SslProtocols NewestTls =>
        OperatingSystem.IsLinux() || OperatingSystem.IsWindowsVersionAtLeast(10, 0, FirstWindowsBuildWithTls13) ? SslProtocols.Tls13 : SslProtocols.Tls12;

    public static void RequireTls(SslProtocols version) => Assert.SkipWhen(version > NewestTls, $"A server on this system has no {version}.");

    public static void RequireSignals() => Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no Unix signals.");

    public static void RequireRefusalBeforeListen() =>
        Assert.SkipWhen(OperatingSystem.IsMacOS(), "macOS does not answer on a bound port that does not listen.");

    public static void RequireDeviceFiles() => Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no /dev.");

    public static void RequireProcFiles() => Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux has /proc.");

    public static void RequireSymbolicLinks() => Assert.SkipWhen(OperatingSystem.IsWindows(), "Symbolic links need a privilege on Windows.");
}
