using Compat.Clients.Tests.Broker;
using Compat.Platform.Network;
using Compat.Server.Tests.Hosting;

namespace Compat.Cluster.Tests.Compose;

/// <summary>
/// The services of a compose file as processes. What an engine gives to a container is put into the values themselves: a loopback address for
/// each service in place of its host name and of "all addresses", that address and the container's port in place of a
/// published one, a directory for the container's own file system, and another for what is mounted at /etc/kafka/secrets. A free port replaces
/// 9092, where the developer's own broker may listen on all addresses. Nothing else is changed.
/// </summary>
internal sealed class ComposeProcesses : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly IReadOnlyList<ComposeService> _services;
    private readonly Dictionary<string, string> _addresses;
    private readonly string _secrets;
    private readonly List<Running> _running = [];
    private readonly int _freePort = FreePorts.Take(1, Random.Shared)[0];

    private ComposeProcesses(IReadOnlyList<ComposeService> services, string secrets)
    {
        _services = services;
        _secrets = secrets;
        // Of a network that nobody else is likely to use, so that the ports can be those of the file.
        string network = $"127.{Random.Shared.Next(1, 255)}.{Random.Shared.Next(0, 255)}";
        _addresses = services.Index().ToDictionary(each => each.Item.Name, each => $"{network}.{each.Index + 1}");
    }

    /// <summary>Where a client on the host connects: what the published ports lead to.</summary>
    public string Bootstrap => string.Join(',', _services.Where(service => service.PublishedPort is not null).Select(Published).Select(WithFreePort));

    /// <summary>Starts all services, each as it would be alone, and waits until every one says that it is ready.</summary>
    public static async Task<ComposeProcesses> UpAsync(IReadOnlyList<ComposeService> services, string secrets = "")
    {
        ComposeProcesses processes = new(services, secrets);
        try
        {
            foreach (ComposeService service in services)
            {
                processes._running.Add(processes.Start(service));
            }

            foreach (Running running in processes._running)
            {
                await Wait.UntilAsync(() => running.Process.IsReady || running.Process.Child.HasExited, () => $"{running.Name} is ready\n{running.Said}");
                Assert.True(running.Process.IsReady, $"{running.Name} has exited\n{running.Said}");
            }

            return processes;
        }
        catch
        {
            await processes.DisposeAsync();
            throw;
        }
    }

    /// <summary>What of the environments the processes did not know.</summary>
    public IEnumerable<string> UnknownSettings => _running.SelectMany(running => running.Process.Output.Where(line => line.Contains("Unknown configuration", StringComparison.Ordinal)));

    public ValueTask DisposeAsync()
    {
        _running.ForEach(running => running.Process.Dispose());
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    private Running Start(ComposeService service)
    {
        (string file, string[] arguments) = BrokerBinary.Command(published: null);
        if (service.File is { } settings)
        {
            string path = Path.Combine(_directory.Path, "server.properties");
            File.WriteAllLines(path, settings.Split('\n').Select(line => line.Split('=', 2)).Select(pair => $"{pair[0]}={ValueFor(service, EnvironmentNameOf(pair[0]), pair[1])}"));
            arguments = [.. arguments, "--config", path];
        }

        Dictionary<string, string> environment = service.Environment.ToDictionary(variable => variable.Key, variable => ValueFor(service, variable.Key, variable.Value));
        return new Running(service.Name, ServerProcess.StartCommand([file, .. arguments], environment));
    }

    private string ValueFor(ComposeService service, string name, string value) => WithFreePort(Localize(service, name, value));

    private string WithFreePort(string text) => text.Replace(":9092", $":{_freePort}", StringComparison.Ordinal);

    private string Localize(ComposeService service, string name, string value) => name switch
    {
        "KAFKA_LOG_DIRS" => Path.Combine(_directory.Path, service.Name),
        "KAFKA_LISTENERS" => value.Replace("://:", $"://{_addresses[service.Name]}:", StringComparison.Ordinal)
            .Replace($"://{service.Name}:", $"://{_addresses[service.Name]}:", StringComparison.Ordinal),
        "KAFKA_CONTROLLER_QUORUM_VOTERS" or "KAFKA_ADVERTISED_LISTENERS" => _services.Aggregate(
            service.PublishedPort is { } port ? value.Replace($"localhost:{port}", Published(service), StringComparison.Ordinal) : value,
            (text, other) => text.Replace($"{other.Name}:", $"{_addresses[other.Name]}:", StringComparison.Ordinal)),
        _ when name.EndsWith("_FILENAME", StringComparison.Ordinal) || name.EndsWith("_CREDENTIALS", StringComparison.Ordinal) =>
            Path.GetRelativePath("/etc/kafka/secrets", Path.Combine(_secrets, value)),
        _ => value.Replace("/etc/kafka/secrets", _secrets, StringComparison.Ordinal),
    };

    private static string EnvironmentNameOf(string setting) => $"KAFKA_{setting.Replace('.', '_').ToUpperInvariant()}";

    private string Published(ComposeService service) => $"{_addresses[service.Name]}:{service.InnerPort}";

    private sealed record Running(string Name, ServerProcess Process)
    {
        public string Said => $"{string.Join('\n', Process.Output)}\n{Process.Child.ErrorText}";
    }
}
