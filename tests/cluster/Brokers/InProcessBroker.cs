using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Brokers.Hosting;
using Compat.Log.Tests.Faults;
using Compat.Platform.Processes;

namespace Compat.Cluster.Tests.Brokers;

/// <summary>
/// A broker of this process on a disk that can be pulled out: it is killed or loses its power at any moment, and comes
/// back on the same port with what such an end leaves.
/// </summary>
internal sealed class InProcessBroker : IAsyncDisposable
{
    private static int _seed;

    private readonly string[] _settings;
    private readonly TimeProvider _time;
    private readonly HeldPorts _port = new(1);
    private Broker? _broker;

    private InProcessBroker(string[] settings, TimeProvider? time)
    {
        _settings = settings;
        _time = time ?? TimeProvider.System;
        Disk = new SimulatedDisk(_time);
        Storage = new FaultyStorage(Disk);
    }

    public string Bootstrap { get; private set; } = "";

    /// <summary>What the disk is made of; set its lies before it is used.</summary>
    public SimulatedDisk Disk { get; private set; }

    /// <summary>What stands between the broker and its disk.</summary>
    public FaultyStorage Storage { get; private set; }

    public ListLogger Log { get; } = new();

    public Broker Broker => _broker ?? throw new InvalidOperationException("The broker is not running.");

    public static async Task<InProcessBroker> StartAsync(string[] settings, TimeProvider? time = null, Action<SimulatedDisk>? prepare = null)
    {
        InProcessBroker broker = new(settings, time);
        prepare?.Invoke(broker.Disk);
        await broker.StartAsync();
        return broker;
    }

    /// <summary>Nothing is written any more from now on; what was, stays.</summary>
    public async Task KillAsync()
    {
        Storage.Kill();
        await EndAsync(Disk.AfterKill());
    }

    /// <summary>Nothing is written any more from now on, and what was not flushed stays as the seed says.</summary>
    public async Task LosePowerAsync(int seed)
    {
        Storage.Kill();
        await EndAsync(Disk.AfterPowerLoss(new Random(seed)));
    }

    public async Task StartAsync()
    {
        Broker broker = new(new BrokerOptions
        {
            Config = BrokerConfig.Load(new ConfigInputs
            {
                Host = new HostProfile(IsContainer: false, "/data"),
                Overrides = OverrideSource.Parse(
                [
                    $"listeners=PLAINTEXT://127.0.0.1:{_port[0]}",
                    .. _settings.Any(setting => setting.StartsWith("log.dirs=", StringComparison.Ordinal)) ? Array.Empty<string>() : ["log.dirs=/data"],
                    .. _settings,
                ]),
            }),
            Storage = Storage,
            Time = _time,

            // With the random numbers of the process before it, or of another broker, it would register as that one.
            CreateRandom = () => new Random(Interlocked.Increment(ref _seed)),
            Loggers = Log,
        });
        await broker.StartAsync();
        _broker = broker;
        Bootstrap = broker.BootstrapServers;
    }

    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _broker, null) is { } broker)
        {
            await broker.DisposeAsync();
        }
    }

    /// <summary>Stops and has another disk from then on, as after a backup was restored.</summary>
    public async Task StopAsync(SimulatedDisk other)
    {
        await StopAsync();
        Disk = other;
        Storage = new FaultyStorage(other);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _port.Dispose();
    }

    private async Task EndAsync(SimulatedDisk left)
    {
        try
        {
            // Without a hand-over, for which it would wait in vain.
            if (Interlocked.Exchange(ref _broker, null) is { } broker)
            {
                await broker.EndAsync(isWholeCluster: true);
            }
        }
        catch (IOException)
        {
            // A process that was killed closes nothing.
        }

        Disk = left;
        Storage = new FaultyStorage(left);
    }
}
