using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Compat.Images.Tests.Containers;

/// <summary>What <c>docker run</c> is given.</summary>
internal sealed record ContainerOptions
{
    /// <summary>Variables as NAME=VALUE.</summary>
    public string[] Environment { get; init; } = [];

    /// <summary>Mounts as SOURCE:TARGET.</summary>
    public string[] Volumes { get; init; } = [];

    public string[]? Entrypoint { get; init; }

    public string[] Command { get; init; } = [];

    public string? User { get; init; }

    public string Image { get; init; } = Engine.Image;

    /// <summary>Other options of <c>docker run</c>.</summary>
    public string[] Flags { get; init; } = [];
}

/// <summary>A container of the private <see cref="Engine"/>.</summary>
internal sealed class Container : IAsyncDisposable
{
    private readonly ConcurrentQueue<string> _lines = [];
    private readonly List<string> _ids = [];
    private ChildProcess? _process;

    public string Log => $"{string.Join('\n', _lines)}\n{_process?.ErrorText}";

    private string Id => _ids[^1];

    public static async Task<Container> StartAsync(ContainerOptions options)
    {
        var container = new Container();
        await container.RunAsync(options);
        return container;
    }

    /// <summary>Replaces the container after it has ended. The new one gets the volumes of the first.</summary>
    public async Task RunAsync(ContainerOptions options)
    {
        _process?.Dispose();
        _process = null;
        _lines.Clear();
        List<string> arguments = ["run", "--detach", "--pull=never", "--hostname=broker", .. options.Flags];
        arguments.AddRange(options.Environment.Select(variable => $"--env={variable}"));
        arguments.AddRange(options.Volumes.Select(volume => $"--volume={volume}"));
        if (_ids.Count > 0)
        {
            arguments.Add($"--volumes-from={_ids[0]}");
        }

        if (options.User is not null)
        {
            arguments.Add($"--user={options.User}");
        }

        if (options.Entrypoint is not null)
        {
            arguments.Add($"--entrypoint={options.Entrypoint[0]}");
        }

        _ids.Add(await Engine.DockerAsync([.. arguments, options.Image, .. options.Entrypoint?[1..] ?? [], .. options.Command]));
        _process = ChildProcess.Start("docker", ["logs", "--follow", Id], _lines.Enqueue);
    }

    /// <summary>Runs a script in the container. Returns the output, and fails the test if the exit code is another one.</summary>
    public async Task<string> ShellAsync(string script, int exitCode = 0)
    {
        (int actual, string output, string error) = await ExecAsync(["/bin/sh", "-c", script]);
        Assert.True(actual == exitCode, $"{script}: {actual}\n{output}\n{error}\nThe container's log:\n{Log}");
        return output.Trim();
    }

    /// <summary>Runs the image's health check until it succeeds, without waiting for the engine's interval.</summary>
    public async Task HealthyAsync()
    {
        await LoggedAsync(" is ready on ");
        string[] check = JsonSerializer.Deserialize<string[]>(await Engine.InspectAsync(Id, "json .Config.Healthcheck.Test"))![1..];
        await Wait.UntilAsync(async () => IsRunning() && (await ExecAsync(check)).ExitCode == 0, () => Task.FromResult($"health\n{Log}"));
    }

    public Task LoggedAsync(string pattern) =>
        Wait.UntilAsync(() => Regex.IsMatch(Log, pattern) || !IsRunning(), () => $"{pattern}\n{Log}");

    /// <summary>The user ids of the broker: real, effective and saved.</summary>
    public async Task<string> BrokerUserAsync() =>
        (await ShellAsync("ps -eo ruid=,euid=,suid=,comm= | awk '$4 ~ /^(compat|kafka-server-st)/ { print $1, $2, $3 }'")).Split(' ', StringSplitOptions.RemoveEmptyEntries).Distinct().Single();

    public async Task StopAsync()
    {
        await Engine.DockerAsync("stop", "--time=100", Id);
        Assert.True(await ExitAsync() == 0 && Log.Contains("Stopped", StringComparison.Ordinal), Log);
    }

    /// <summary>Waits for the container's end and its whole log, and returns its exit code.</summary>
    public async Task<int> ExitAsync()
    {
        string exitCode = await Engine.DockerAsync("wait", Id);

        // A follower of the log can miss the last lines.
        _process?.Dispose();
        _lines.Clear();
        _process = ChildProcess.Start("docker", ["logs", Id], _lines.Enqueue);
        Assert.True(await _process.ExitsWithinAsync(Wait.Limit), Log);
        return int.Parse(exitCode, CultureInfo.InvariantCulture);
    }

    public async ValueTask DisposeAsync()
    {
        _process?.Dispose();
        await Engine.TryAsync(["docker", "rm", "--force", "--volumes", .. _ids]);
    }

    private bool IsRunning()
    {
        Assert.False(_process!.HasExited, $"The container has ended:\n{Log}");
        return true;
    }

    private Task<(int ExitCode, string Output, string Error)> ExecAsync(string[] command) =>
        Engine.TryAsync(["docker", "exec", Id, .. command]);
}
