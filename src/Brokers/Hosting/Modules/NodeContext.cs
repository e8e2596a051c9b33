using System.Collections.Immutable;
using Compat.Brokers.Configuration;
using Compat.Client.Peers;
using Compat.Platform.Network;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Hosting.Modules;

/// <summary>The state that a node's modules share: its identity, its settings and the network to other nodes.</summary>
internal sealed class NodeContext
{
    private readonly IChannelDialer _dialer;

    public NodeContext(
        BrokerOptions options, IChannelDialer dialer, IReadOnlyList<BoundListener> listeners, IReadOnlyList<BoundListener> controllerListeners)
    {
        Options = options;
        Security = SecurityModule.Create(options);
        _dialer = dialer;
        Advertised = new AdvertisedAddresses(Config, listeners.Select(listener => listener.Endpoint), options.FindMachineName) { IsLocalClient = options.IsLocalClient };
        Endpoints = [.. listeners.Select(listener => Advertised.Of(listener.Endpoint))];
        ControllerEndpoints = [.. controllerListeners.Select(listener => Advertised.Of(listener.Endpoint))];
        IncarnationId = Uuid.Create(options.CreateRandom());
        ClusterId = ClusterIds.Find(options);
        Settings = new DynamicBrokerConfig(Config, Logger<DynamicBrokerConfig>());
        Peers = ConnectPeers(traffic: null);
    }

    public BrokerOptions Options { get; }

    /// <summary>The startup configuration; <see cref="Settings"/> has the current one.</summary>
    public BrokerConfig Config => Options.Config;

    public DynamicBrokerConfig Settings { get; }

    public TimeProvider Time => Options.Time;

    public NodeSupervisor Supervisor => Options.Supervisor!;

    public int NodeId => Config.Node.NodeId;

    public string ClusterId { get; }

    /// <summary>The id of this process, with which it registers.</summary>
    public Uuid IncarnationId { get; }

    public AdvertisedAddresses Advertised { get; }

    /// <summary>The addresses that this broker registers.</summary>
    public ImmutableArray<BrokerEndpoint> Endpoints { get; }

    /// <summary>The addresses that this controller registers.</summary>
    public ImmutableArray<BrokerEndpoint> ControllerEndpoints { get; }

    public PeerNetwork Peers { get; }

    /// <summary>TLS and SASL for the listeners; null if all are PLAINTEXT.</summary>
    public SecurityModule? Security { get; }

    /// <summary>Completes with the cause of a fatal error.</summary>
    public Task<Exception> Fatal => Supervisor.Fatal;

    /// <summary>Reports a fatal error.</summary>
    public void Fail(Exception reason) => Supervisor.Fail(reason);

    /// <summary>The network to other nodes, with its requests counted.</summary>
    public PeerNetwork ConnectPeers(PeerTraffic? traffic) => Connect(_dialer, traffic);

    /// <summary>The network over which followers fetch from leaders.</summary>
    public PeerNetwork ConnectLeaders() => Connect(_dialer.Streaming, traffic: null);

    public ILogger<T> Logger<T>() => Options.Loggers.CreateLogger<T>();

    private PeerNetwork Connect(IChannelDialer dialer, PeerTraffic? traffic) =>
        new(dialer, new PeerOptions { ClientId = $"{NodeId}", SoftwareVersion = StartLine.Version, Traffic = traffic }, Time, Security is null ? null : Security.Secure);
}
