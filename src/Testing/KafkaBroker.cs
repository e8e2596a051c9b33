using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Log.Storage;
using Compat.Testing.Cluster;

namespace Compat.Testing;

/// <summary>
/// One broker of a <see cref="TestKafka"/>, to be stopped, killed, held and cut off. Its port and its data outlast its processes.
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
        _registry = new RegistryEndpoint([this]);
        Faults = new KafkaFaults(kafka.Faults.List, kafka.Faults.Unfinished, Id);
    }

    /// <summary>The id by which Kafka's tools and clients name it.</summary>
    public int Id => _config.Node.NodeId;

    /// <summary>The rack that it stands in; null if it has none.</summary>
    public string? Rack => _config.Node.Rack;

    /// <summary>The address for a client's <c>bootstrap.servers</c>. A restart keeps it.</summary>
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
            WebLoader.Require(WebLoader.Console);
            return _consoleUrl ?? throw new InvalidOperationException("The console is off. Remove the setting console.access=off.");
        }
    }

    /// <summary>Whether its process runs, held or not.</summary>
    public bool IsRunning => _process is not null;

    /// <summary>Whether its process is held.</summary>
    public bool IsPaused => _process is { IsPaused: true };

    /// <summary>Whether it is cut off from the other brokers.</summary>
    public bool IsIsolated => _machine.IsIsolated;

    /// <summary>What this broker alone does wrong on request; <see cref="TestKafka.Faults"/> has those of all.</summary>
    public KafkaFaults Faults { get; }

    /// <summary>The broker itself, for tests of this project.</summary>
    internal Broker Broker => _process?.Broker ?? throw new InvalidOperationException($"Broker {Id} is not running.");

    /// <summary>The broker itself if its process runs and is not held.</summary>
    internal Broker? Awake => _process is { IsPaused: false } process ? process.Broker : null;

    /// <summary>Its process; null if none runs.</summary>
    internal BrokerProcess? Process => _process;

    /// <summary>The first URL of schema.registry.listeners; null if that is not set.</summary>
    internal string? ConfiguredRegistryUrl => _configuredRegistryUrl;

    /// <summary>The machine that it runs on.</summary>
    internal Machine Machine => _machine;

    /// <summary>
    /// Starts its process over the data and on the port that the one before has left. It serves when the task completes. In a cluster that takes a
    /// majority of the controllers, so that several that were stopped are started together.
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
        Address = process.Broker.BootstrapServers;
        _consoleUrl = process.Broker.ConsoleUrl;
        _process = process;
    }

    /// <summary>Stops it as a shutdown does: it hands over what it leads, answers what is under way and closes its connections.</summary>
    public Task StopAsync() => EndProcessAsync(process => process.StopAsync(isWholeCluster: _kafka.Brokers.All(broker => !broker.IsRunning)));

    /// <summary>Stops and starts it.</summary>
    public async Task RestartAsync(CancellationToken cancellationToken = default)
    {
        await StopAsync();
        await StartAsync(cancellationToken);
    }

    /// <summary>Ends its process as <c>kill -9</c> does: nobody is told, nothing is handed over, and what was acknowledged is there at the next start.</summary>
    public Task KillAsync() => EndProcessAsync(process => process.KillAsync());

    /// <summary>
    /// Holds its process as <c>SIGSTOP</c> does. Its connections stay, nothing is answered, and the others go on without it when
    /// <c>broker.session.timeout.ms</c> have passed. A long <see cref="KafkaClock.Advance"/> gives every broker its whole session again.
    /// </summary>
    public void Pause() => Running.Pause();

    /// <summary>Lets its process go on.</summary>
    public void Resume() => Running.Resume();

    /// <summary>Cuts it off from the other brokers.</summary>
    /// <param name="fromClients">
    /// Whether clients cannot reach it either. Otherwise those that ask it are told what it believes, and a leader of yesterday can be seen at work.
    /// </param>
    public void Isolate(bool fromClients = false)
    {
        _machine.IsIsolated = true;
        _machine.IsHidden = fromClients;
        _kafka.Network.BreakLinks();
    }

    /// <summary>Connects it again.</summary>
    public void Rejoin() => _machine.IsIsolated = _machine.IsHidden = false;

    /// <summary>Leaves no room on its disk, until <see cref="RepairDisk"/>.</summary>
    public void FillDisk() => _machine.Disk.IsFull = true;

    /// <summary>Has every access to its disk fail, until <see cref="RepairDisk"/>. A broker gives up a disk that has failed until its next start.</summary>
    public void BreakDisk() => _machine.Disk.IsBroken = true;

    /// <summary>Makes room on its disk, and has it work again.</summary>
    public void RepairDisk() => _machine.Disk.IsFull = _machine.Disk.IsBroken = false;

    /// <inheritdoc/>
    public override string ToString() => $"broker {Id} at {Address}";

    /// <summary>Lets nothing change on its disk until the result is disposed of.</summary>
    internal IDisposable HoldDisk() => _process?.HoldDisk() ?? NothingHeld.Instance;

    /// <summary>Ends it with its cluster.</summary>
    /// <param name="isForgotten">Whether its data goes with it.</param>
    internal async Task EndAsync(bool isForgotten)
    {
        await EndProcessAsync(process => isForgotten ? process.DropAsync() : process.StopAsync(isWholeCluster: true), isForGood: true);
        _registry.Dispose();
        _machine.Dispose();
    }

    private async Task EndProcessAsync(Func<BrokerProcess, Task> end, bool isForGood = false)
    {
        // Its turn comes before that of a start which is asked for next, and which is not to be cancelled.
        Task<IDisposable> turn = BeginChangeAsync(CancellationToken.None);

        // A start that is under way need not succeed first; in a cluster without a majority it never would.
        await _ending.CancelAsync();
        using IDisposable change = await turn;
        _ending = new CancellationTokenSource();
        _isOver |= isForGood;
        if (Interlocked.Exchange(ref _process, null) is { } process)
        {
            await end(process);
        }
    }

    /// <summary>Has the next start or end wait until this one is complete: two processes cannot share a port and a disk.</summary>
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
