using System.Collections.Concurrent;
using System.Globalization;

namespace Compat.Images.Tests.Containers;

/// <summary>What <c>docker run</c> would be given.</summary>
internal sealed record ContainerOptions
{
    /// <summary>Variables as NAME=VALUE.</summary>
    public string[] Environment { get; init; } = [];

    /// <summary>Mounts as SOURCE:TARGET.</summary>
    public string[] Volumes { get; init; } = [];

    public string[]? Entrypoint { get; init; }

    public string[] Command { get; init; } = [];

    public string? User { get; init; }
}

/// <summary>A container that buildah runs. It has a network and process ids of its own, so it uses the usual ports and leaves no process behind.</summary>
internal sealed class Container(BuiltImage image, string name, string root) : IAsyncDisposable
{
    public const string HostName = "broker";

    private readonly ConcurrentQueue<string> _lines = [];
    private ChildProcess? _process;
    private ContainerOptions _options = new();
    private string _firstProcess = "";

    public string Log => $"{string.Join('\n', _lines)}\n{_process?.ErrorText}";

    public static async Task<Container> StartAsync(ContainerOptions options, BuiltImage? image = null)
    {
        image ??= await BuiltImage.Default;
        string name = await BuiltImage.BuildahAsync("from", "--pull-never", "--name", Guid.NewGuid().ToString("N"), image.Name);

        // buildah chooses at random between the image's anonymous volume and a mount at the same path.
        await BuiltImage.BuildahAsync("config", "--volume", "/var/lib/compat-", name);
        var container = new Container(image, name, await BuiltImage.BuildahAsync("mount", name));
        container.Copy("/etc/hosts", $"127.0.0.1 localhost\n127.0.0.2 {HostName}\n");
        await container.RunAsync(options);
        return container;
    }

    /// <summary>Starts the container again after it has ended.</summary>
    public async Task RunAsync(ContainerOptions options)
    {
        _process?.Dispose();
        _lines.Clear();
        _options = options;
        _process = ChildProcess.Start(
            "unshare",
            [
                "--net", "--pid", "--mount-proc", "--kill-child", "sh", "-c", "ip link set lo up && exec \"$@\"", "sh",
                .. BuiltImage.Buildah, "run", "--isolation", "chroot", "--no-hosts", "--hostname", HostName,
                .. options.Environment.Select(variable => $"--env={variable}"), .. options.Volumes.Select(volume => $"--volume={volume}"),
                .. options.User is null ? [] : new[] { $"--user={options.User}" }, name, "--", .. options.Entrypoint ?? image.Entrypoint, .. options.Command,
            ],
            _lines.Enqueue);
        await Wait.UntilAsync(() => (_firstProcess = FindInside(_process.Id.ToString(CultureInfo.InvariantCulture)) ?? "") != "" || _process.HasExited, () => $"the container's start\n{Log}");
    }

    /// <summary>Like <c>docker cp</c>: the file is executable, and appears whole.</summary>
    public void Copy(string path, string text)
    {
        File.WriteAllText($"{root}{path}.new", text);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode($"{root}{path}.new", (UnixFileMode)Convert.ToInt32("755", 8));
        }

        File.Move($"{root}{path}.new", root + path, overwrite: true);
    }

    /// <summary>Like <c>docker exec</c> with a shell. Returns the output, and fails the test if the exit code is another one.</summary>
    public async Task<string> ShellAsync(string script, int exitCode = 0)
    {
        (int actual, string output, string error) = await ExecAsync(["/bin/sh", "-c", script]);
        Assert.True(actual == exitCode, $"{script}: {actual}\n{output}\n{error}\nThe container's log:\n{Log}");
        return output.Trim();
    }

    /// <summary>Waits until the image's health check succeeds.</summary>
    public Task HealthyAsync() => Wait.UntilAsync(async () => IsRunning() && (await ExecAsync(image.HealthCheck)).ExitCode == 0, () => Task.FromResult($"health\n{Log}"));

    public Task LoggedAsync(string pattern) =>
        Wait.UntilAsync(() => System.Text.RegularExpressions.Regex.IsMatch(Log, pattern) || !IsRunning(), () => $"{pattern}\n{Log}");

    /// <summary>The user ids of the broker: real, effective and saved.</summary>
    public async Task<string> BrokerUserAsync() =>
        (await ShellAsync("ps -eo ruid=,euid=,suid=,comm= | awk '$4 ~ /^(compat|kafka-server-st)/ { print $1, $2, $3 }'")).Split(' ', StringSplitOptions.RemoveEmptyEntries).Distinct().Single();

    /// <summary>Like <c>docker stop</c>, without the kill that would follow.</summary>
    public async Task StopAsync()
    {
        await ChildProcess.RunAsync("sh", ["-c", $"kill -TERM {_firstProcess}"]);
        Assert.True(await ExitAsync() == 0 && Log.Contains("Stopped", StringComparison.Ordinal), Log);
    }

    public async Task<int> ExitAsync()
    {
        Assert.True(await _process!.ExitsWithinAsync(Wait.Limit), Log);
        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        _process?.Dispose();
        await BuiltImage.BuildahAsync("rm", name);
    }

    private bool IsRunning()
    {
        Assert.False(_process!.HasExited, $"The container has ended:\n{Log}");
        return true;
    }

    private async Task<(int ExitCode, string Output, string Error)> ExecAsync(string[] command) => (await ChildProcess.RunAsync(
        "nsenter", ["--target", _firstProcess, "--all", "--root", "--wd", "/usr/bin/env", "-i", .. image.Environment, .. _options.Environment, .. command]))!.Value;

    /// <summary>The first descendant that runs a program of the image. buildah's helpers are its ancestors.</summary>
    private static string? FindInside(string process)
    {
        try
        {
            return File.Exists(Path.Combine("/proc", process, "root", "app", "compat")) && !File.ReadAllText($"/proc/{process}/cmdline").StartsWith("buildah", StringComparison.Ordinal)
                && File.ReadAllText($"/proc/{process}/comm") != "exe\n"
                ? process
                : Directory.GetDirectories($"/proc/{process}/task").SelectMany(task => File.ReadAllText($"{task}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries))
                    .Select(FindInside).FirstOrDefault(found => found is not null);
        }
        catch (IOException)
        {
            // A process or thread has ended meanwhile.
            return null;
        }
    }
}
