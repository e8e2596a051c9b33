using System.Runtime.InteropServices;

namespace Compat.Clients.Tests.Broker;

/// <summary>
/// The forms of the server: what the build made, on the runtime, the published native binary, and what was published for other platforms, which
/// runs here by wine and qemu.
/// </summary>
internal static class BrokerBinary
{
    public const string FromBuild = "build";
    public const string Native = "native";

    public const string Windows = "win-x64";
    public const string Arm64 = "linux-arm64";

    public static IReadOnlyList<string> All { get; } = [FromBuild, Native];

    /// <summary>Those of <see cref="All"/> and of other platforms.</summary>
    public static IReadOnlyList<string> OfAllPlatforms { get; } = [.. All, Windows, Arm64];

    /// <summary>
    /// The path of a published binary, which an environment variable names, or null for the build's own. Without the variable
    /// the test is skipped: publishing takes longer than the rest of the suite.
    /// </summary>
    public static string? Require(string binary)
    {
        if (binary == FromBuild)
        {
            return null;
        }

        string variable = binary switch
        {
            Windows => "COMPAT_WINDOWS_BINARY",
            Arm64 => "COMPAT_ARM64_BINARY",
            _ => "COMPAT_NATIVE_BINARY",
        };
        string path = Environment.GetEnvironmentVariable(variable) ?? "";
        if (path.Length == 0)
        {
            Assert.Skip($"{variable} does not name a published binary");
        }

        Assert.True(File.Exists(path), $"{variable} names {path}, which is not there");
        Programs.Require(IsForWindows(path) ? "wine" : Command(Path.GetFullPath(path)).File);
        return path;
    }

    /// <summary>The executable and the arguments in front of the server's own.</summary>
    public static (string File, string[] Arguments) Command(string? published) => published switch
    {
        null => ("dotnet", [Path.Combine(Paths.Output, "compat.dll")]),
        // Wine 8 lacks the placeholders in the address space (VirtualAlloc2) that the runtime maps precompiled code of a single file to.
        _ when IsForWindows(published) => ("env", ["WINEDEBUG=-all", "DOTNET_ReadyToRun=0", "wine", published]),
        _ when IsForArm64(published) && RuntimeInformation.ProcessArchitecture != Architecture.Arm64 => ("qemu-aarch64", ["-L", "/usr/aarch64-linux-gnu", published]),
        _ => (published, []),
    };

    public static bool IsForWindows(string? published) => Path.GetExtension(published) == ".exe";

    // By the machine in the header of an ELF file.
    private static bool IsForArm64(string file)
    {
        const int Machine = 18;
        const byte AArch64 = 183;
        using FileStream stream = File.OpenRead(file);
        stream.Position = Machine;
        return stream.ReadByte() == AArch64;
    }
}
