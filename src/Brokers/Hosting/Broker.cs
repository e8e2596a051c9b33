using System.Net.Sockets;
using Compat.Brokers.Clients;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Faults;
using Compat.Brokers.Http;
using Compat.Brokers.Metrics;
using Compat.Brokers.Quotas;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Client.Peers;
using Compat.Log;
using Compat.Platform.Background;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Replication.Brokers;
using Compat.Replication.Metadata;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Hosting;

/// <summary>One broker, from its listeners to its logs. A process can run any number of them, each with its own ports and directories.</summary>
public sealed partial class Broker : IAsyncDisposable
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan HandOverTimeout = TimeSpan.FromSeconds(5);

    private readonly ILogger _logger;
    private BrokerOptions _options;
    private IClusterDiscovery? _discovery;
    private IReadOnlyList<BoundListener> _listeners = [];
    private IReadOnlyList<BoundListener> _controllerListeners = [];
    private INetwork? _network;
    private BrokerParts? _parts;
    private ConnectionServer? _server;
    private ConnectionQuotas? _connectionQuotas;
    private ConnectionServer? _controllerServer;
    private Monitoring? _monitoring;
    private HttpPort? _http;
    private volatile IListenerSecurity? _metricsSecurity;
    private RegistryPorts? _registry;
    private StartProgress? _progress;
    private CancellationTokenSource? _starting;
    private ApiHandlers? _handlers;
    private RequestDispatcher? _dispatcher;
    private bool _isListening;

    /// <summary>Creates a broker. It does nothing until it is started.</summary>
    public Broker(BrokerOptions options)
    {
        options = NodeSupervisor.AddTo(options);
        if (options is { IsEphemeral: true, Storage: { IsProcessMemory: false } and not DisposableStorage })
        {
            options = options with { Storage = new DisposableStorage(options.Storage) };
        }

        _options = options is { Faults: null, Config.Metrics.AllowsFaults: true } ? options with { Faults = new FaultList() } : options;
        _logger = options.Loggers.CreateLogger<Broker>();
    }

    /// <summary>The configuration it was started with.</summary>
    public BrokerConfig Config => _options.Config;

    /// <summary>Whether its stop could not flush all records.</summary>
    public bool HasFailedLastFlush { get; private set; }

    /// <summary>The client listeners with their bound ports; empty before the start.</summary>
    public IReadOnlyList<ListenerEndpoint> Listeners => [.. _listeners.Select(listener => listener.Endpoint)];

    /// <summary>The controller listeners with their bound ports; empty before the start.</summary>
    public IReadOnlyList<ListenerEndpoint> ControllerListeners => [.. _controllerListeners.Select(listener => listener.Endpoint)];

    /// <summary>The addresses for a client's bootstrap.servers: one for each listener.</summary>
    public string BootstrapServers => string.Join(',', _listeners.Select(listener => $"{HostToDial(listener.Endpoint)}:{listener.Endpoint.Port}"));

    /// <summary>The port of /metrics, /health/live and /health/ready; null when metrics.port is not set, or before the start.</summary>
    public int? MetricsPort => _http?.Port;

    /// <summary>The URLs of the schema registry; empty if it is off, or before the start.</summary>
    public IReadOnlyList<string> RegistryUrls => _registry?.Urls ?? [];

    /// <summary>The address of the web console on the first client listener; null if it is off, or before the start.</summary>
    public string? ConsoleUrl => _parts is { Console: { IsOn: true, Listeners: [var first, ..] } }
        ? $"{(first.Protocol is SecurityProtocol.Ssl or SecurityProtocol.SaslSsl ? "https" : "http")}://{HostToDial(first)}:{first.Port}"
        : null;

    /// <summary>The metrics and health checks; null when metrics.port is not set, or before the start.</summary>
    public Monitoring? Monitoring => _monitoring;

    /// <summary>The injected faults; null unless a test or faults.enable asks for them.</summary>
    public FaultList? Faults => _options.Faults;

    /// <summary>What HTTP routes may ask of the broker; null early in the start.</summary>
    public ConsoleHost? ConsoleHost => _parts?.Console;

    /// <inheritdoc cref="OpenPorts.NeedsMetricsLogin"/>
    public bool NeedsMetricsLogin => OpenPorts.NeedsMetricsLogin(Config);

    /// <summary>The listener whose certificate and users serve that login; null if none has both.</summary>
    public ListenerEndpoint? MetricsListener => Config.Listeners.Listeners.FirstOrDefault(listener => listener.Protocol == SecurityProtocol.SaslSsl);

    /// <summary>Its clients, with their waits and requests. The broker must be started.</summary>
    public ConnectedClients Clients => Parts.Views.Clients;

    /// <summary>The options it was created with.</summary>
    public BrokerOptions Options => _options;

    /// <summary>The cluster id, which is stored in the data directories.</summary>
    public string ClusterId => Parts.ClusterId;

    /// <summary>Completes with the cause of a fatal error.</summary>
    public Task<Exception> Fatal => Parts.Fatal;

    /// <summary>The parts, once started.</summary>
    internal BrokerParts Parts => _parts ?? throw new InvalidOperationException("The broker is not started.");

    /// <summary>Applies the present <see cref="BrokerOptions.LoginModules"/> to new logins.</summary>
    internal void ReloadLogins() => _parts?.Security?.Apply(_parts.Config.Current);

    /// <summary>The connections, once started.</summary>
    internal ConnectionServer Server => _server ?? throw new InvalidOperationException("The broker is not started.");

    /// <summary>The server of the controller listeners; null if this node has none or does not run.</summary>
    internal ConnectionServer? ControllerServer => _controllerServer;

    /// <summary>Runs the requests of clients, once started.</summary>
    internal RequestDispatcher Dispatcher => _dispatcher ?? throw new InvalidOperationException("The broker is not started.");

    /// <summary>The address at which other brokers reach this one; null for a controller.</summary>
    private BrokerEndpoint? PeerEndpoint => Parts.Endpoints.FirstOrDefault(endpoint => endpoint.ListenerName == Config.Listeners.InterBrokerListenerName);

    /// <summary>
    /// Binds the ports, locks the data directories, replays the metadata, opens the logs, and then serves. As in Kafka,
    /// connections are refused until then, so that clients try another broker immediately.
    /// </summary>
    /// <exception cref="BrokerStartException">The start failed. The message is one line for the user.</exception>
    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            _network = _options.OpenNetwork(_options);
            if (Config.ZooKeeper is not null && _options.CreateDiscovery is { } createDiscovery)
            {
                _discovery = createDiscovery(_options, _network.Dialer);
                _options = _options with { Config = Config.With(await _discovery.FindAsync(cancellationToken)) };
            }

            // Binding comes first, so that a port conflict fails the start before the broker opens its logs.
            _listeners = Bind(Config.Listeners.Listeners);
            _controllerListeners = Bind(Config.Listeners.ControllerListeners);
            if (Config.Metrics.Port is { } port)
            {
                StartMonitoring(Config.Metrics.Host, port);
            }

            if (Config.Registry.Listeners.Count > 0 && _options.CreateRegistry is not null)
            {
                _registry = new RegistryPorts(_options, _logger);
                _registry.Bind();
            }

            IChannelDialer dialer = _discovery ?? _network.Dialer;
            _parts = new BrokerParts(_options, _options.Gate?.Wrap(dialer) ?? dialer, _listeners, _controllerListeners);
            _progress = new StartProgress(_parts, dialer, _options.Loggers.CreateLogger<StartProgress>());
            _starting = new CancellationTokenSource();
            _options.Time.StartWork("start progress", OnFailure.Continue, () => _progress.ReportAsync(_starting.Token), _starting.Token);
            // The controller listeners open first, because no node becomes ready without a working quorum.
            if (_controllerListeners.Count > 0)
            {
                ApiHandlers ofController = ApiHandlerList.CreateForController(_parts);
                _controllerServer = CreateServer(ofController, isForClients: false);
                Accept(_controllerServer, ofController, _controllerListeners);
            }

            BrokerParts parts = _parts;
            _discovery?.OnOpened(parts.ClusterId, () => parts.Image);
            await parts.StartAsync(cancellationToken);
            CreateClientServer(parts, _handlers = ApiHandlerList.Create(parts));

            // This must follow the registration: a controller takes a refused connection as proof that this broker's previous process has ended.
            if (_options.Gate is { } gate && PeerEndpoint is { } advertised && gate.Add(advertised) is { } replicas)
            {
                Accept(Server, _handlers, [_listeners.First(listener => listener.Endpoint.Name == Config.Listeners.InterBrokerListenerName) with { Sockets = [replicas] }]);
            }

            if (_options.Gate is null)
            {
                Listen();
            }
        }
        catch (Exception e) when (e
            is BrokerStartException or LogDirectoryException or MetadataException or BrokerRegistrationException or IOException or UnauthorizedAccessException)
        {
            await DisposeAsync();
            throw new BrokerStartException(Config.Origins.AddTo(e.Message), e);
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }

    /// <summary>Opens the client and registry listeners, and reports ready. The start calls this unless it has a <see cref="StartGate"/>.</summary>
    /// <exception cref="BrokerStartException">Another process has taken a port since it was bound.</exception>
    public void Listen()
    {
        BrokerParts parts = Parts;
        _registry?.Listen(parts);
        if (parts.Console.IsOn)
        {
            parts.Console.Start(Dispatcher, [.. Listeners.Where(listener => listener.Name != _options.HiddenListener)]);
            Server.ServeHttp = parts.Console.ServeAsync;
        }

        Accept(Server, _handlers!, _listeners);
        if (_options.Gate is { } gate && PeerEndpoint is { } advertised)
        {
            gate.Remove(advertised);
        }

        _isListening = true;
        _monitoring?.Serve(
            parts.Views.View,
            MonitoredParts.Sources(parts, Server, _connectionQuotas!, Listeners),
            MonitoredParts.Checks(parts, Listeners),
            cancellation => MonitoredParts.JudgeClusterAsync(parts, cancellation),
            () => DurabilityPromise.Of(parts, _options).Sentence);
        _discovery?.OnReady();
    }

    /// <summary>Creates the request handlers in the background. The first request does that otherwise.</summary>
    internal void PrepareHandlers() => _options.Time.StartWork("handler preparation", OnFailure.Continue, () => Task.Run(() => _handlers?.All));

    /// <summary>Logs the unknown settings and open ports. If several brokers share their settings, call it on only one.</summary>
    public void WarnOfUnknownSettings()
    {
        foreach (string warning in Config.Warnings)
        {
            LogWarning(_logger, warning);
        }

        if (Config.OpenPortsWarning is { } open)
        {
            LogWarning(_logger, open);
        }
    }

    /// <summary>The version of this build.</summary>
    public static string Version => StartLine.Version;

    /// <summary>The ready line for a start that took the given time.</summary>
    public string DescribeStart(TimeSpan age) => StartLine.Describe(this, age);

    /// <summary>The ready line without the data and the advice, which a terminal shows on their own lines.</summary>
    public string DescribeStartBriefly(TimeSpan age) => StartLine.Describe(this, age, isBrief: true);

    /// <summary>The failures that the data survives, in a few words.</summary>
    public string DurabilitySummary => Durability.Summary;

    /// <summary>What an acknowledgement guarantees with the current settings.</summary>
    internal DurabilityPromise Durability => DurabilityPromise.Of(Parts, _options);

    /// <summary>How to free the registry's default port, which many applications want; null if the user chose the port or the registry is off.</summary>
    public string? RegistryPortAdvice => RegistryUrls.Count > 0 && Config.Registry.IsOptional ? "--override schema.registry.listeners= frees that port" : null;

    /// <summary>The broker's current state in one line.</summary>
    public async ValueTask<string> DescribeAsync() => _isListening && _server is { } server && _parts is { } parts
        ? $"Serving {server.Connections.Count} connections and {parts.Logs.Count} partitions"
        : $"Not ready, {await DescribeStartAsync(default)}";

    /// <summary>
    /// Shuts down cleanly: transfers leadership if there are other brokers, stops reading requests, completes those in flight,
    /// closes the connections, and then closes the logs. The next start needs no recovery.
    /// </summary>
    public ValueTask DisposeAsync() => EndAsync(isWholeCluster: false);

    /// <summary>Shuts down like <see cref="DisposeAsync"/>.</summary>
    /// <param name="isWholeCluster">Whether all other brokers stop too, so that none can take over.</param>
    public async ValueTask EndAsync(bool isWholeCluster)
    {
        _options.Supervisor!.OnStopping();
        _starting?.Cancel();
        if (Interlocked.Exchange(ref _discovery, null) is IClusterDiscovery discovery)
        {
            await discovery.DisposeAsync();
        }

        if (Interlocked.Exchange(ref _server, null) is ConnectionServer server)
        {
            await (_parts?.Console.StopAsync() ?? Task.CompletedTask);

            // With successors, leadership moves while the broker still serves, so that clients learn the new leaders. Without them, the
            // connections close first: some clients give up if a partition has no leader, but reconnect after a closed connection.
            bool hasSuccessors = _parts is { Lifecycle.HasSuccessors: true };
            if (hasSuccessors && !isWholeCluster)
            {
                await HandOverAsync();
            }

            await server.StopAsync(StopTimeout);
            await server.DisposeAsync();
            if (!hasSuccessors && !isWholeCluster)
            {
                await HandOverAsync();
            }
        }

        if (Interlocked.Exchange(ref _controllerServer, null) is ConnectionServer controllerServer)
        {
            await controllerServer.StopAsync(StopTimeout);
            await controllerServer.DisposeAsync();
        }

        foreach (IChannelListener socket in _listeners.Concat(_controllerListeners).SelectMany(listener => listener.Sockets))
        {
            socket.Dispose();
        }

        await (Interlocked.Exchange(ref _registry, null)?.StopAsync() ?? Task.CompletedTask);
        if (Interlocked.Exchange(ref _http, null) is HttpPort http)
        {
            await http.DisposeAsync();
        }

        if (Interlocked.Exchange(ref _parts, null) is BrokerParts stopped)
        {
            stopped.Quorum.StopsWithOthers = isWholeCluster;
            await stopped.DisposeAsync();
            HasFailedLastFlush = stopped.Logs.HasFailedToClose;
        }

        Interlocked.Exchange(ref _network, null)?.Dispose();
    }

    private async Task HandOverAsync()
    {
        if (Config is { Node.IsBroker: true, Brokers.IsControlledShutdownEnabled: true } && _parts is { Fatal.IsCompleted: false } parts)
        {
            await parts.Lifecycle.ShutDownAsync(HandOverTimeout);
        }
    }

    private void StartMonitoring(string? host, int port)
    {
        Func<Broker, IHttpServer> create = _options.CreateHttpServer ?? throw new BrokerStartException("metrics.port: this program has no HTTP server; remove the setting");
        _monitoring = new Monitoring(_options.CreateRequestMeter?.Invoke(), DescribeStartAsync, _options.Time);
        _http = new HttpPort(() => create(this), _options.Time, _options.Loggers.CreateLogger<HttpPort>())
        {
            OptionalSecurity = NeedsMetricsLogin ? () => _metricsSecurity : null,
        };
        try
        {
            var endpoint = new ListenerEndpoint("METRICS", SecurityProtocol.Plaintext, host, port);
            _http.Listen(endpoint.BindAddresses ?? LimitedLookup.AddressesOf(host!), port);
        }
        catch (SocketException e)
        {
            throw new BrokerStartException($"metrics.port: cannot listen on {host}:{port}: {e.Message}", e);
        }
    }

    private async ValueTask<string> DescribeStartAsync(CancellationToken cancellation) =>
        _server is not null && !_isListening && _options.Gate is not null ? "loading seed data"
        : _progress is { } progress ? $"waiting for {await progress.DescribeAsync(cancellation)}" : "the broker is starting";

    [LoggerMessage(1, LogLevel.Warning, "{Warning}")]
    private static partial void LogWarning(ILogger logger, string warning);

    internal static string HostToDial(ListenerEndpoint endpoint) => endpoint.IsEveryAddress ? "localhost" : HostAndPort.WithBrackets(endpoint.Host!);
}
