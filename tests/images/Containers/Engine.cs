namespace Compat.Images.Tests.Containers;

/// <summary>The private Docker engine of scripts/image-engine.sh, and the programs on its host.</summary>
internal static class Engine
{
    public const string Image = "compat";

    /// <summary>Skips the test outside that script, so that no test uses a developer's own engine.</summary>
    public static void Require() => Assert.SkipWhen(
        string.IsNullOrEmpty(Environment.GetEnvironmentVariable("COMPAT_ENGINE")), "needs the Docker engine of scripts/image-engine.sh");

    public static string NewName() => $"test{Guid.NewGuid():N}";

    public static Task<string> DockerAsync(params string[] arguments) => RunAsync(["docker", .. arguments]);

    public static Task<string> InspectAsync(string name, string field) => DockerAsync("inspect", "--format", "{{" + field + "}}", name);

    /// <summary>Returns a command's output. The test fails if the command fails.</summary>
    public static async Task<string> RunAsync(params string[] command)
    {
        (int exitCode, string output, string error) = await TryAsync(command);
        Assert.True(exitCode == 0, $"{string.Join(' ', command)}: {exitCode}\n{output}\n{error}");
        return output.Trim();
    }

    public static async Task<(int ExitCode, string Output, string Error)> TryAsync(params string[] command)
    {
        Require();
        return (await ChildProcess.RunAsync("timeout", ["--kill-after=10", "300", .. command]))!.Value;
    }

    /// <summary>Writes and reads a record from the host, which needs a reachable advertised address.</summary>
    public static async Task AssertRoundTripAsync(string address) => Assert.Equal(
        "hello", await RunAsync("sh", "-c", "echo hello | kcat -b $0 -t trip -P && kcat -b $0 -t trip -m 100 -C -c 1", address));
}
