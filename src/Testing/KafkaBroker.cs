using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Hosting;
using Compat.Platform.Background;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Testing.Cluster;

namespace Compat.Testing;

/// <summary>
/// One broker of a <see cref="TestKafka"/>, which a test can stop, kill, pause and isolate. Its port and its data survive restarts.
/// </summary>
public sealed class KafkaBroker
{
    private readonly TestKafka _kafka;
    private readonly BrokerConfig _config;
    private readonly Machine _machine;
    private readonly RegistryEndpoint _registry;
    private readonly SemaphoreSlim _changing = new(1, 1);
    private volatile CancellationTokenSource _ending = new();
    private BrokerProcess? _process;
    private string? _configuredRegistryUrl;
    private string? _consoleUrl;
    private bool _isOver;

    internal KafkaBroker(TestKafka kafka, BrokerConfig config, IStorage device)
    {
        _kafka = kafka;
        _config = config;
        _machine = new Machine(device);
        _registry = new RegistryEndpoint([this], kafka.Web);
        Faults = new KafkaFaults(kafka.Faults.List, kafka.Faults.Unfinished, Id);
    }

    /// <summary>The id by which Kafka's tools and clients name it.</summary>
    public int Id => _config.Node.NodeId;

    /// <summary>Its rack; null if it has none.</summary>
    public string? Rack => _config.Node.Rack;

    /// <summary>The first listener's address, for a client's <c>bootstrap.servers</c>. A restart keeps it.</summary>
    public string Address { get; private set; } = "";

    /// <summary>The URL of the schema registry on this broker alone. A restart keeps it.</summary>
    /// <exception cref="BrokerStartException">The ASP.NET Core runtime is not installed.</exception>
    public string SchemaRegistryUrl => _configuredRegistryUrl ?? _registry.Url;

    /// <summary>The URL of the web console on this broker's own port. A restart keeps it.</summary>
    /// <exception cref="BrokerStartException">The ASP.NET Core runtime is not installed.</exception>
    /// <exception cref="InvalidOperationException">The test has set console.access=off.</exception>
    public string ConsoleUrl
    {
        get
        {
            _kafka.Web.Require(WebSites.Console);
            return _consoleUrl ?? throw new InvalidOperationException("The console is off. Remove the setting console.access=off.");
        }
    }

    /// <summary>Whether its process runs, even if it is paused.</summary>
    public bool IsRunning => _process is not null;

    /// <summary>Whether its process is paused.</summary>
    public bool IsPaused => _process is { IsPaused: true };

    /// <summary>Whether it is cut off from the other brokers.</summary>
    public bool IsIsolated => _machine.IsIsolated;

    /// <summary>The faults of only this broker. <see cref="TestKafka.Faults"/> applies to all brokers.</summary>
    public KafkaFaults Faults { get; }

    /// <summary>The broker itself, for tests of this project.</summary>
    internal Broker Broker => _process?.Broker ?? throw new InvalidOperationException($"Broker {Id} is not running.");

    /// <summary>The broker itself if its process runs and is not paused.</summary>
    internal Broker? Awake => _process is { IsPaused: false } process ? process.Broker : null;

    /// <summary>Its process; null if none runs.</summary>
    internal BrokerProcess? Process => _process;

    /// <summary>The first URL of schema.registry.listeners; null if that is not set.</summary>
    internal string? ConfiguredRegistryUrl => _configuredRegistryUrl;

    /// <summary>The URL of the web console; null with console.access=off.</summary>
    internal string? ConsoleUrlIfOn => _consoleUrl;

    /// <summary>Its listeners for clients.</summary>
    internal IReadOnlyList<KafkaListener> Listeners { get; private set; } = [];

    /// <summary>Whether its process has stopped using a disk that failed.</summary>
    internal bool HasOfflineDisk =>
        _process?.Broker is { } broker
        && ((broker.Fatal.IsCompleted && !InternalErrors.Includes(broker.Fatal.Result)) || broker.Parts.Logs.Directories.Any(directory => !directory.IsOnline));

    /// <summary>The machine that it runs on.</summary>
    internal Machine Machine => _machine;

    /// <summary>
    /// Starts the broker with its previous data and port. It serves when the task completes. In a cluster that needs a majority
    /// of the controllers, so start several stopped brokers concurrently.
    /// </summary>
    /// <exception cref="InvalidOperationException">It is running.</exception>
    /// <exception cref="OperationCanceledException">It was stopped or killed meanwhile.</exception>
    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        using IDisposable change = await BeginChangeAsync(cancellationToken);
        ObjectDisposedException.ThrowIf(_isOver, _kafka);
        if (IsRunning)
        {
            throw new InvalidOperationException($"Broker {Id} is running.");
        }

        using var given = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _ending.Token);
        BrokerProcess process = _kafka.CreateProcess(_config, _machine);
        if (this == _kafka.Brokers[0])
        {
            // All have the same settings.
            process.Broker.WarnOfUnknownSettings();
        }

        await process.StartAsync(given.Token);
        _configuredRegistryUrl = process.Broker.RegistryUrls is [var url, ..] ? url : null;
        Listeners = [.. process.Broker.Listeners.Where(listener => listener.Name != InternalListeners.Name).Select(Describe)];
        Address = Listeners is [var first, ..] ? first.BootstrapServers : "";
        _consoleUrl = process.Broker.ConsoleUrl;
        _kafka.ClusterId = process.Broker.ClusterId;
        _process = process;
    }

    /// <summary>Shuts it down cleanly: it transfers leadership, completes the requests in flight and closes its connections.</summary>
    public Task StopAsync() => EndProcessAsync(process => process.StopAsync(isWholeCluster: _kafka.Brokers.All(broker => !broker.IsRunning)));

    /// <summary>Stops and starts it.</summary>
    public async Task RestartAsync(CancellationToken cancellationToken = default)
    {
        await StopAsync();
        await StartAsync(cancellationToken);
    }

    /// <summary>Ends its process like <c>kill -9</c>, without notice or a leadership transfer. Acknowledged records survive.</summary>
    public Task KillAsync() => EndProcessAsync(process => process.KillAsync());

    /// <summary>
    /// Pauses its process like <c>SIGSTOP</c>. Its connections stay open without responses, and it is fenced after
    /// <c>broker.session.timeout.ms</c>. A long <see cref="KafkaClock.Advance"/> restarts every broker's session.
    /// </summary>
    public void Pause() => Running.Pause();

    /// <summary>Resumes its process.</summary>
    public void Resume() => Running.Resume();

    /// <summary>Cuts it off from the other brokers.</summary>
    /// <param name="fromClients">
    /// Whether clients cannot reach it either. Otherwise it serves them its stale state, for example as a former leader.
    /// A former leader refuses them after <c>broker.session.timeout.ms</c>.
    /// </param>
    public void Isolate(bool fromClients = false)
    {
        _machine.IsIsolated = true;
        _machine.IsHidden = fromClients;
        _kafka.Network.BreakLinks();
    }

    /// <summary>Ends its isolation.</summary>
    public void Rejoin() => _machine.IsIsolated = _machine.IsHidden = false;

    /// <summary>Makes its disk full, until <see cref="RepairDisk"/>.</summary>
    public void FillDisk() => _machine.Disk.IsFull = true;

    /// <summary>Makes every disk access fail, until <see cref="RepairDisk"/>. The broker does not use a failed disk again until its next start.</summary>
    public void BreakDisk() => _machine.Disk.IsBroken = true;

    /// <summary>Frees its disk and makes it work again. After <see cref="BreakDisk"/>, the broker also needs a restart.</summary>
    public void RepairDisk() => _machine.Disk.IsFull = _machine.Disk.IsBroken = false;

    /// <inheritdoc/>
    public override string ToString() => $"broker {Id} at {Address}";

    /// <summary>Blocks all writes to its disk until the result is disposed.</summary>
    internal IDisposable HoldDisk() => _process?.HoldDisk() ?? NothingHeld.Instance;

    /// <summary>Stops it permanently, when its cluster is disposed.</summary>
    /// <param name="discardsData">Whether its data is discarded.</param>
    internal async Task EndAsync(bool discardsData)
    {
        await EndProcessAsync(process => discardsData ? process.DropAsync() : process.StopAsync(isWholeCluster: true), isPermanent: true);
        _registry.Dispose();
        _machine.Dispose();
    }

    private KafkaListener Describe(ListenerEndpoint bound)
    {
        ListenerEndpoint advertised = _config.Listeners.Advertised.GetValueOrDefault(bound.Name, bound);
        int advertisedPort = advertised.Port == 0 ? bound.Port : advertised.Port;
        return new KafkaListener(
            bound.Name,
            SecurityProtocols.NameOf(bound.Protocol),
            $"{Broker.HostToDial(bound)}:{bound.Port}",
            $"{Broker.HostToDial(advertised)}:{advertisedPort}");
    }

    private async Task EndProcessAsync(Func<BrokerProcess, Task> end, bool isPermanent = false)
    {
        // This queues first, so that a start that is requested later runs afterwards and is not cancelled.
        Task<IDisposable> turn = BeginChangeAsync(CancellationToken.None);

        // A start in progress is cancelled. In a cluster without a majority it would never finish.
        await _ending.CancelAsync();
        using IDisposable change = await turn;
        _ending = new CancellationTokenSource();
        _isOver |= isPermanent;
        if (Interlocked.Exchange(ref _process, null) is { } process)
        {
            await end(process);
        }
    }

    /// <summary>Serializes starts and stops, because two processes cannot share a port and a disk.</summary>
    private async Task<IDisposable> BeginChangeAsync(CancellationToken cancellationToken)
    {
        await _changing.WaitAsync(cancellationToken);
        return new Change(_changing);
    }

    private sealed class Change(SemaphoreSlim changing) : IDisposable
    {
        public void Dispose() => changing.Release();
    }

    private sealed class NothingHeld : IDisposable
    {
        public static readonly NothingHeld Instance = new();

        public void Dispose()
        {
            // Without a process nothing changes.
        }
    }

    private BrokerProcess Running => _process ?? throw new InvalidOperationException($"Broker {Id} is not running.");
}
