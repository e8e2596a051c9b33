using System.Text.RegularExpressions;

namespace Compat.Clients.Tests.Broker;

/// <summary>The server as its users run it: a process, with a data directory that outlives it when the test says so.</summary>
internal sealed partial class BrokerProcess : RestartableBroker, IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly HeldPorts? _ports;

    private BrokerProcess(IReadOnlyDictionary<string, string> settings, string? binary)
        : base("the broker", new Dictionary<string, string>(settings), binary)
    {
        Settings.TryAdd("log.dirs", Path.Combine(_directory.Path, "data"));
        Settings.TryAdd("listeners", "PLAINTEXT://127.0.0.1:0");

        // Wine binds no socket beside another one; its broker chooses a port.
        if (!BrokerBinary.IsForWindows(binary))
        {
            string[] listeners = Settings["listeners"].Split(',');
            _ports = new HeldPorts(listeners.Length);
            Settings["listeners"] = string.Join(',', listeners.Select((listener, index) => $"{listener[..listener.LastIndexOf(':')]}:{_ports[index]}"));
        }
    }

    public string Bootstrap { get; private set; } = "";

    /// <summary>Starts a broker on ports of its own, whichever its listeners name, with data in a directory of its own unless the settings say otherwise.</summary>
    public static async Task<BrokerProcess> StartAsync(IReadOnlyDictionary<string, string>? settings = null, string? binary = null)
    {
        BrokerProcess broker = new(settings ?? new Dictionary<string, string>(), binary);
        await broker.StartAsync();
        Match address = Address().Match(broker.StartLine);
        broker.Bootstrap = address.Groups[2].Value;
        if (broker._ports is null)
        {
            // After a restart, clients look for the broker on the same port.
            broker.Settings["listeners"] = $"{address.Groups[1].Value}://{broker.Bootstrap}";
        }

        return broker;
    }

    /// <summary>Starts it again on the same port and data. The static overload would hide the inherited method.</summary>
    public new Task StartAsync() => base.StartAsync();

    /// <summary>The batches of a partition's segments as they lie on disk.</summary>
    public IReadOnlyList<StoredBatch> BatchesOnDisk(string topic, int partition = 0) =>
        StoredBatch.ReadAll(Path.Combine(DataDirectory, $"{topic}-{partition}"));

    public ValueTask DisposeAsync()
    {
        KillIfStarted();
        _ports?.Dispose();
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Where one of several listeners is.</summary>
    public string BootstrapOf(string listener) => Address().Matches(StartLine).Single(match => match.Groups[1].Value == listener).Groups[2].Value;

    [GeneratedRegex(@"([A-Z][A-Z0-9_]*)://([\w.\-]+:[0-9]+|\[[0-9a-fA-F:]+\]:[0-9]+)")]
    private static partial Regex Address();
}
