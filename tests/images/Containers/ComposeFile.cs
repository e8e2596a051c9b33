namespace Compat.Images.Tests.Containers;

/// <summary>A compose file that a test changes and runs.</summary>
internal sealed class ComposeFile : IAsyncDisposable
{
    private readonly string _project = Engine.NewName();
    private readonly TemporaryDirectory _directory;

    public ComposeFile()
    {
        Engine.Require();
        _directory = new TemporaryDirectory();
    }

    private string FilePath => Path.Combine(_directory.Path, "compose.yaml");

    /// <summary>Replaces the file, starts its services and waits until they are healthy.</summary>
    public async Task UpAsync(string yaml)
    {
        await File.WriteAllTextAsync(FilePath, yaml, TestContext.Current.CancellationToken);
        (int exitCode, _, string error) = await Engine.TryAsync(CommandOf(["up", "--wait", "--pull", "never", "--timeout", "100"]));
        if (exitCode != 0)
        {
            Assert.Fail($"{error}\n{await RunAsync("logs")}");
        }
    }

    public Task<string> RunAsync(params string[] arguments) => Engine.RunAsync(CommandOf(arguments));

    public Task<string> ShellAsync(string service, string script) => Engine.DockerAsync("exec", ContainerOf(service), "sh", "-c", script);

    public string ContainerOf(string service) => $"{_project}-{service}-1";

    public async ValueTask DisposeAsync()
    {
        await Engine.TryAsync(CommandOf(["down", "--volumes", "--timeout", "0"]));
        _directory.Dispose();
    }

    private string[] CommandOf(string[] arguments) => ["docker-compose", "--project-name", _project, "--file", FilePath, .. arguments];
}
