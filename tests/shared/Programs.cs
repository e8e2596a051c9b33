using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace Compat.Tests;

/// <summary>The optional programs and clients. A missing one skips its tests, or fails them if COMPAT_REQUIRE_CLIENTS is 1.</summary>
internal static class Programs
{
    private const string ResetSignals = "--default-signal=INT,HUP,QUIT";

    private static readonly Lazy<bool> CanResetSignals = new(() => OperatingSystem.IsLinux() && Succeeds("env", ResetSignals, "true"));

    /// <summary>
    /// The words before a command that receives signals. A background job ignores interrupts and nohup ignores hangups, and the command would
    /// inherit that from the test command. Only GNU's env has the option.
    /// </summary>
    public static string[] WithDefaultSignals => CanResetSignals.Value ? ["env", ResetSignals] : [];

    /// <summary>Ends a test whose program or library cannot be used.</summary>
    [DoesNotReturn]
    public static void Missing(string name, string problem)
    {
        if (Environment.GetEnvironmentVariable("COMPAT_REQUIRE_CLIENTS") == "1")
        {
            Assert.Fail($"{name} is required by COMPAT_REQUIRE_CLIENTS: {problem}");
        }

        Assert.Skip($"{name} is not available: {problem}");
    }

    /// <summary>Ends the test unless each program is installed. A program is a name on the PATH or an absolute path.</summary>
    public static void Require(params string[] programs)
    {
        if (Array.Find(programs, program => !IsInstalled(program)) is { } missing)
        {
            Missing(missing, "it is not installed");
        }
    }

    /// <summary>Ends the test unless a POSIX shell is installed. The bash.exe of Windows starts another system.</summary>
    public static void RequireShell(string shell)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), $"Windows has no {shell}.");
        Require(shell);
    }

    public static bool IsInstalled(string program)
    {
        string file = OperatingSystem.IsWindows() ? Path.ChangeExtension(program, "exe") : program;
        string[] folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        return folders.Select(folder => Path.Combine(folder, file)).FirstOrDefault(File.Exists) is { } path && !IsStub(path);
    }

    // macOS has these files even without the software. Running one then opens an installation dialog.
    private static bool IsStub(string path) => OperatingSystem.IsMacOS() && path switch
    {
        "/usr/bin/git" or "/usr/bin/python3" => !Succeeds("/usr/bin/xcode-select", "--print-path"),
        "/usr/bin/java" or "/usr/bin/keytool" => !Succeeds("/usr/libexec/java_home"),
        _ => false,
    };

    private static bool Succeeds(string program, params string[] arguments)
    {
        using Process process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        process.WaitForExit();
        return process.ExitCode == 0;
    }
}
