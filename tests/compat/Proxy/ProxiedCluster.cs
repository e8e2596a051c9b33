using Compat.Clients.Tests.Broker;

namespace Compat.Clients.Tests.Proxy;

/// <summary>Broker processes with ids from 1, each behind a proxy. The brokers reach each other directly, and the first is the controller.</summary>
internal sealed class ProxiedCluster : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly HeldPorts _controllerPort = new(1);
    private readonly HeldPorts _directPorts;
    private readonly HeldPorts _proxiedPorts;
    private readonly List<FaultyProxy> _proxies = [];
    private readonly List<Node> _nodes = [];

    public ProxiedCluster(int brokers, IReadOnlyDictionary<string, string> settings, string? binary, Func<RequestFrame, Fate> rule)
    {
        _directPorts = new HeldPorts(brokers);
        _proxiedPorts = new HeldPorts(brokers);
        string controller = $"127.0.0.1:{_controllerPort[0]}";
        for (int index = 0; index < brokers; index++)
        {
            int id = index + 1;
            string direct = $"DIRECT://127.0.0.1:{_directPorts[index]}";
            string proxied = $"127.0.0.1:{_proxiedPorts[index]}";
            FaultyProxy proxy = new() { Rule = rule };
            proxy.ForwardTo(proxied);
            _proxies.Add(proxy);
            Dictionary<string, string> own = new(settings)
            {
                ["cluster.id"] = "ProcessesOfTheTests_ab",
                ["node.id"] = $"{id}",
                ["process.roles"] = id == 1 ? "broker,controller" : "broker",
                ["controller.quorum.voters"] = $"1@{controller}",
                ["controller.listener.names"] = "CONTROLLER",
                ["listeners"] = $"{direct},PROXIED://{proxied}" + (id == 1 ? $",CONTROLLER://{controller}" : ""),
                ["advertised.listeners"] = $"{direct},PROXIED://{proxy.Address}",
                ["listener.security.protocol.map"] = "DIRECT:PLAINTEXT,PROXIED:PLAINTEXT,CONTROLLER:PLAINTEXT",
                ["inter.broker.listener.name"] = "DIRECT",
                ["log.dirs"] = Path.Combine(_directory.Path, $"{id}"),
            };
            _nodes.Add(new Node(id, own, binary));
        }
    }

    /// <summary>The address for clients that use the proxies.</summary>
    public string Bootstrap => _proxies[0].Address;

    /// <summary>The address for clients that bypass them.</summary>
    public string DirectBootstrap => $"127.0.0.1:{_directPorts[0]}";

    public IEnumerable<string> LogLines => _nodes.SelectMany(node => node.Lines);

    public Task StartAsync() => Task.WhenAll(_nodes.Select(node => node.StartAsync()));

    /// <summary>Stops all brokers and starts them again. The controller stops last, because the others need it for a clean stop.</summary>
    public async Task RestartAsync()
    {
        await Task.WhenAll(_nodes.Skip(1).Select(node => node.StopAsync()));
        await _nodes[0].StopAsync();
        await StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _nodes.ForEach(node => node.Dispose());
        _controllerPort.Dispose();
        _directPorts.Dispose();
        _proxiedPorts.Dispose();
        _directory.Dispose();
        foreach (FaultyProxy proxy in _proxies)
        {
            await proxy.DisposeAsync();
        }
    }

    private sealed class Node(int id, Dictionary<string, string> settings, string? binary) : RestartableBroker($"broker {id}", settings, binary), IDisposable
    {
        public void Dispose() => KillIfStarted();
    }
}
