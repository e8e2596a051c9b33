using System.Net;
using Compat.Brokers.Configuration;
using Compat.Brokers.Faults;
using Compat.Brokers.Http;
using Compat.Brokers.Metrics;
using Compat.Brokers.Platform;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Log.Flushing;
using Compat.Log.Storage;
using Compat.Platform;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Hosting;

/// <summary>What a broker is made from: its configuration, and everything that it would otherwise take from the machine.</summary>
public sealed record BrokerOptions
{
    /// <summary>The configuration.</summary>
    public required BrokerConfig Config { get; init; }

    /// <summary>Where files are.</summary>
    public required IStorage Storage { get; init; }

    /// <summary>The files that settings name.</summary>
    public SettingFiles Files { get; init; } = new();

    /// <summary>The clock.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>Makes a source of randomness; each part of the broker has one of its own.</summary>
    public required Func<Random> CreateRandom { get; init; }

    /// <summary>Where events are logged.</summary>
    public required ILoggerFactory Loggers { get; init; }

    /// <summary>The levels of its loggers, which clients may change.</summary>
    public LoggerLevels LoggerLevels { get; init; } = new(LogLevel.Information);

    /// <summary>Makes what counts requests for /metrics; null for nothing.</summary>
    public Func<IRequestMeter>? CreateRequestMeter { get; init; }

    /// <summary>Creates the server of metrics.port, at the first request. A broker with that port does not start without it.</summary>
    public Func<Broker, IHttpServer>? CreateHttpServer { get; init; }

    /// <summary>Creates the schema registry, at its first request. Without it, the broker has none.</summary>
    public Func<RegistryHost, IRegistryServer>? CreateRegistry { get; init; }

    /// <summary>Creates the web console, at an HTTP request on a client listener. Without it, the broker has none.</summary>
    public Func<ConsoleHost, IConsoleServer>? CreateConsole { get; init; }

    /// <summary>The cluster id if neither cluster.id nor a data directory has one; null for a random id.</summary>
    public string? NewClusterId { get; init; }

    /// <summary>Decides from a client's address and the dialled one whether a listener without an advertised address tells that client localhost.</summary>
    public Func<IPAddress, IPAddress, bool>? IsLocalClient { get; init; }

    /// <summary>Creates the discovery for zookeeper.connect from these options and the broker's dialer. Without it the broker runs alone.</summary>
    public Func<BrokerOptions, IChannelDialer, IClusterDiscovery>? CreateDiscovery { get; init; }

    /// <summary>Keeps the client listeners closed after the start, until <see cref="Broker.Listen"/>; null opens them at once.</summary>
    public StartGate? Gate { get; init; }

    /// <summary>Whether the data is thrown away afterwards, so that nothing needs to be flushed when the broker stops.</summary>
    public bool IsEphemeral { get; init; }

    /// <summary>How many files and connections it may have open at once: its share of what the process may.</summary>
    public int MaxOpenFiles { get; init; } = OpenFiles.Limit;

    /// <summary>What it does wrong because a test wants to see that; null for nothing, unless <c>faults.enable</c> lets tests say so over HTTP.</summary>
    public FaultList? Faults { get; init; }

    /// <summary>Puts something in front of what finds faults.</summary>
    internal Func<IRequestInterceptor, IRequestInterceptor> Intercept { get; init; } = static faults => faults;

    /// <summary>The clock of the group coordinator, whose timers a test may delay; null for <see cref="Time"/>.</summary>
    internal TimeProvider? GroupTime { get; init; }

    /// <summary>Makes a second observer of clients' requests beside the metrics; null for none.</summary>
    internal Func<BrokerParts, IRequestObserver>? ObserveRequests { get; init; }

    /// <summary>The name by which others find the machine; null if it has none.</summary>
    internal Func<string?> FindMachineName { get; init; } = HostMachine.FindName;

    /// <summary>Opens the network that it listens on and reaches others by.</summary>
    internal Func<NetworkConfig, INetwork> OpenNetwork { get; init; } = static config =>
        new SocketNetwork(new SocketOptions(config.ReceiveBufferBytes, config.SendBufferBytes, config.ListenBacklog));

    /// <summary>Starts what flushes beside the requests.</summary>
    internal Func<IFlushScheduler> StartFlushes { get; init; } = static () => new FlushThreads();
}
