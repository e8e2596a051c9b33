using System.Net;
using Compat.Brokers.Cluster;
using Compat.Brokers.Configuration;
using Compat.Brokers.Faults;
using Compat.Brokers.Fetching;
using Compat.Brokers.Http;
using Compat.Brokers.Logging;
using Compat.Brokers.Metrics;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Coordination.Connections;
using Compat.Log.Configuration;
using Compat.Log.Flushing;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Platform.Processes;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Hosting;

/// <summary>A broker's configuration and its dependencies on the machine.</summary>
public sealed record BrokerOptions
{
    /// <summary>The configuration.</summary>
    public required BrokerConfig Config { get; init; }

    /// <summary>The file system.</summary>
    public required IStorage Storage { get; init; }

    /// <summary>The files that settings name.</summary>
    public SettingFiles Files { get; init; } = new();

    /// <summary>The clock.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>Creates a random number generator. Each part of the broker has its own.</summary>
    public required Func<Random> CreateRandom { get; init; }

    /// <summary>Where events are logged.</summary>
    public required ILoggerFactory Loggers { get; init; }

    /// <summary>The levels of its loggers, which clients may change.</summary>
    public LoggerLevels LoggerLevels { get; init; } = new(LogLevel.Information);

    /// <summary>Creates the request counter for /metrics; null disables it.</summary>
    public Func<IRequestMeter>? CreateRequestMeter { get; init; }

    /// <summary>Creates the server of metrics.port, at the first request. A broker with that port does not start without it.</summary>
    public Func<Broker, IHttpServer>? CreateHttpServer { get; init; }

    /// <summary>Creates the schema registry, at its first request. Without it, the broker has none.</summary>
    public Func<RegistryHost, IRegistryServer>? CreateRegistry { get; init; }

    /// <summary>Whether the registry is on although schema.registry.listeners names no port, as in a test cluster.</summary>
    public bool HasRegistryWithoutPort { get; init; }

    /// <summary>Creates the web console, at an HTTP request on a client listener. Without it, the broker has none.</summary>
    public Func<ConsoleHost, IConsoleServer>? CreateConsole { get; init; }

    /// <summary>The cluster id if neither cluster.id nor a data directory has one; null for a random id.</summary>
    public string? NewClusterId { get; init; }

    /// <summary>Whether a listener without an advertised address advertises localhost, given the client's address and the local one.</summary>
    public Func<IPAddress, IPAddress, bool>? IsLocalClient { get; init; }

    /// <summary>Creates the discovery for zookeeper.connect from these options and the broker's dialer. Without it the broker runs alone.</summary>
    public Func<BrokerOptions, IChannelDialer, IClusterDiscovery>? CreateDiscovery { get; init; }

    /// <summary>Keeps the client listeners closed after the start, until <see cref="Broker.Listen"/>; null opens them at once.</summary>
    public StartGate? Gate { get; init; }

    /// <summary>Whether the data is discarded afterwards, so that nothing is flushed unless a setting asks for it.</summary>
    public bool IsEphemeral { get; init; }

    /// <summary>This broker's share of the process's limit on open files and connections.</summary>
    public int MaxOpenFiles { get; init; } = OpenFiles.Limit;

    /// <summary>The injected faults; null for none, unless <c>faults.enable</c> accepts them over HTTP.</summary>
    public FaultList? Faults { get; init; }

    /// <summary>The sockets that <see cref="LocalCluster"/> has bound for this broker's listeners; null for none.</summary>
    public ReservedPorts? ReservedPorts { get; init; }

    /// <summary>The name of a listener that no client can reach, so that the console does not offer it.</summary>
    public string? HiddenListener { get; internal init; }

    /// <summary>Wraps the interceptor that applies faults.</summary>
    internal Func<IRequestInterceptor, IRequestInterceptor> Intercept { get; init; } = static faults => faults;

    /// <summary>The brokers' addresses for a client that came through a relaying port. It returns null for other clients.</summary>
    internal NodeAddress? RelayedAddress { get; init; }

    /// <summary>The client connections of the brokers that share this process; null if this broker has it alone.</summary>
    internal ProcessConnections? Connections { get; init; }

    /// <summary>The repairs that run after a loss of records.</summary>
    internal Repairs Repairs { get; init; } = Repairs.All;

    /// <summary>The clock of the group coordinator, whose timers a test may delay; null for <see cref="Time"/>.</summary>
    internal TimeProvider? GroupTime { get; init; }

    /// <summary>The clock that clients sign their logins with, which a test does not advance; null for <see cref="Time"/>.</summary>
    internal TimeProvider? ClientTime { get; init; }

    /// <summary>Gives the present value of sasl.jaas.config, if its users can change; null if the setting applies.</summary>
    internal Func<string>? LoginModules { get; init; }

    /// <summary>Protects the consumers that were running before a restore; null if there were none.</summary>
    internal ResetHold? ResetHold { get; init; }

    /// <summary>The offsets that a test cluster's resets have removed; null for other brokers.</summary>
    internal ResetGaps? Gaps { get; init; }

    /// <summary>Finds the machine's host name; null if it has no usable one.</summary>
    internal Func<string?> FindMachineName { get; init; } = HostMachine.FindName;

    /// <summary>Opens the network for listeners and outgoing connections.</summary>
    internal Func<BrokerOptions, INetwork> OpenNetwork { get; init; } = static options =>
    {
        NetworkConfig config = options.Config.Network;
        var sockets = new SocketOptions(config.ReceiveBufferBytes, config.SendBufferBytes, config.ListenBacklog);
        return new SocketNetwork(sockets, options.ReservedPorts);
    };

    /// <summary>Starts the scheduler of background flushes.</summary>
    internal Func<BrokerOptions, IFlushScheduler> StartFlushes { get; init; } =
        static options => new FlushThreads { Time = options.Time, MaxOpenFiles = options.MaxOpenFiles, DeferredWork = options.DeferredWork };

    /// <summary>Work that is deferred until the end of a burst of requests, or of a flush.</summary>
    internal BurstWork DeferredWork { get; init; } = new();

    /// <summary>Changes a topic's log configuration where no setting can, so that the simulation's small logs roll.</summary>
    internal Func<string, LogConfig, LogConfig> AdaptLog { get; init; } = static (_, config) => config;

    /// <summary>Receives the failures of background work; null until a node uses these options.</summary>
    internal NodeSupervisor? Supervisor { get; init; }
}
