using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Brokers.Http;
using Compat.Brokers.Requests;
using Compat.Platform.Background;
using Compat.Platform.Network;
using Compat.Platform.Processes;
using Compat.Testing.Traffic;
using Compat.Testing.Versions;

namespace Compat.Testing.Cluster;

/// <summary>A simulated broker process, from its start until it stops or is killed.</summary>
internal sealed class BrokerProcess
{
    private readonly ProcessGate _gate = new();
    private readonly ProcessNetwork _network;
    private readonly ProcessDisk _disk;
    private readonly ProcessLoggers _loggers;
    private readonly Lazy<HttpPort> _registry;
    private RegistryHost? _host;
    private BrokerParts? _parts;

    public BrokerProcess(BrokerConfig config, Machine machine, TestKafka kafka, TestKafkaOptions options)
    {
        _network = new ProcessNetwork(kafka.Network, machine, _gate, new SocketOptions(-1, -1, config.Network.ListenBacklog));
        _disk = new ProcessDisk(machine.Device, machine.Disk);
        _loggers = new ProcessLoggers(kafka.Loggers, config.Node.NodeId);
        var time = new ProcessClock(kafka.Clock, _gate);
        KafkaBroker owner = kafka.Broker(config.Node.NodeId);
        Broker = new Broker(new BrokerOptions
        {
            Config = config,
            Storage = _disk,
            Time = time,
            ClientTime = options.Time ?? HostMachine.Time,
            GroupTime = new ProcessClock(kafka.Clock, _gate, () => !machine.IsHidden && kafka.Consumers.AwaitsHeartbeat(kafka.Clock.LastJump)),
            Gaps = kafka.Gaps,
            Connections = kafka.Connections,
            ResetHold = kafka.ResetHold,
            CreateRandom = HostMachine.CreateRandom,
            Loggers = _loggers,
            Gate = kafka.SeedGate,
            IsEphemeral = options.DataDirectory is null,
            MaxOpenFiles = OpenFiles.Limit / options.Brokers,
            FindMachineName = static () => "localhost",
            OpenNetwork = _ => _network,
            CreateHttpServer = config.Metrics.Port is null ? null : kafka.Web.CreateMetrics,
            CreateRegistry = kafka.Web.CreateRegistry,
            HasRegistryWithoutPort = config.Registry.IsOptional,
            CreateConsole = kafka.Web.CreateConsole,
            HiddenListener = InternalListeners.Name,
            RelayedAddress = kafka.ContainerPorts.AddressOf,
            Faults = kafka.Faults.List,
            Intercept = faults => CreateObserver(kafka, owner, [.. Interceptors(faults, owner.Id, options)]),
        });
        _registry = new(() => RegistryPorts.CreatePort(Broker.Options, () => _host?.Open()));
        if (config.Registry.Listeners.Count > 0)
        {
            kafka.Web.Require(WebSites.Registry);
        }

        if (config.Metrics.Port is not null)
        {
            kafka.Web.Require(WebSites.Metrics);
        }
    }

    public Broker Broker { get; }

    public bool IsPaused => _gate.IsHeld;

    /// <summary>The broker's components, for callers that may race with its stop; null before the start and during a pause.</summary>
    public BrokerParts? AwakeParts => IsPaused ? null : _parts;

    /// <summary>Blocks all writes to the disk until the result is disposed, on the same thread.</summary>
    public IDisposable HoldDisk() => _disk.Hold();

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await Broker.StartAsync(cancellationToken);

        // The brokers need their listeners to reach each other. The machine hides them from clients while seed data is applied.
        if (Broker.Options.Gate is not null)
        {
            Broker.Listen();
        }

        _parts = Broker.Parts;
        _host = _parts.Registry;
        await PendingElections.WaitAsync(Broker.Parts.Loader, HostMachine.RunningTime, cancellationToken);
    }

    /// <summary>Gives a client's connection to the schema registry. Like a Kafka connection, it is paused, cut off and ended with the process.</summary>
    public void ServeRegistry(IByteChannel channel) => Broker.Options.Time.StartWork(
        "registry connection", OnFailure.Continue, () => Task.Run(() => _registry.Value.RunAsync(_network.Track(channel, peer: null, isOfClient: true))));

    public void Pause() => _gate.Hold();

    public void Resume() => _gate.Release();

    /// <summary>Shuts down cleanly.</summary>
    /// <param name="isWholeCluster">Whether no other broker remains to take over.</param>
    public async Task StopAsync(bool isWholeCluster)
    {
        Resume();
        await (_registry.IsValueCreated ? _registry.Value.DisposeAsync() : ValueTask.CompletedTask);
        await Broker.EndAsync(isWholeCluster);
    }

    /// <summary>Stops without waiting for clients, when the broker and its data are no longer needed.</summary>
    public async Task DropAsync()
    {
        _loggers.End();
        _network.End();
        await StopAsync(isWholeCluster: true);
    }

    /// <summary>Ends the process at once, like kill -9. The cleanup of its objects is invisible to the test.</summary>
    public async Task KillAsync()
    {
        // After a jump of the clock, timers would otherwise expire the members whose connections close here, and store that.
        Pause();
        _loggers.End();
        _network.End();
        _disk.End();
        Resume();
        try
        {
            await Broker.EndAsync(isWholeCluster: true);
        }
        catch (IOException)
        {
            // Its disk is gone, and a killed process closes nothing.
        }
    }

    private static IEnumerable<IRequestInterceptor> Interceptors(IRequestInterceptor faults, int broker, TestKafkaOptions options)
    {
        if (options.Release is { } release)
        {
            yield return new ReleaseInterceptor(release);
        }

        yield return faults;
        if (options.Hook is { } hook)
        {
            yield return new HookInterceptor(hook, broker);
        }
    }

    private ClientObserver CreateObserver(TestKafka kafka, KafkaBroker owner, IRequestInterceptor[] interceptors)
    {
        // Requests may end after the broker has dropped its parts.
        BrokerParts parts = Broker.Parts;
        return new ClientObserver(kafka, owner, new TopicNames(() => parts.Image.Topics), interceptors);
    }
}
