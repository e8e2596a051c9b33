using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Brokers.Hosting;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Client.Reading;
using Compat.Images.ZooKeeper;
using Compat.Images.ZooKeeper.Protocol;
using Compat.Platform.Network;
using Compat.Platform.Processes;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Images.Tests.ZooKeeper;

/// <summary>
/// Brokers in this process with the settings of a compose file from before KRaft. A service is a number from 1 to 4 with a port and a volume, and
/// its broker.id is that number unless the test says otherwise.
/// </summary>
internal sealed class ComposeProject(int zooKeeperPort) : IHostNames, IAsyncDisposable
{
    /// <summary>A host that forwards only the services' published ports.</summary>
    public const string DockerHost = "docker-host.test";

    private const int Services = 4;
    private const string Loopback = "127.0.0.1";

    private readonly HeldPorts _ports = new(Services + 1);
    private readonly TemporaryDirectory _volumes = new();
    private readonly SocketChannelDialer _dialer = new(new SocketOptions(-1, -1, 0));
    private readonly CancellationTokenSource _ending = new();
    private readonly ConcurrentDictionary<int, (Broker Broker, Task Start)> _running = [];
    private readonly ConcurrentDictionary<int, ListLogger> _logs = [];
    private readonly ConcurrentQueue<IByteChannel> _zooKeeperConnections = [];
    private readonly string _chroot = $"/tests/{Guid.NewGuid():N}";
    private volatile SocketError _zooKeeperError;

    /// <summary>The settings that all services have.</summary>
    public List<string> Settings { get; } = [];

    public List<string> ClientSettings { get; } = [];

    public string ZooKeeperConnect => $"{Loopback}:{zooKeeperPort}{_chroot}";

    public Broker this[int service] => _running[service].Broker;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private int ZooKeeperPort => zooKeeperPort;

    private string Logs => string.Join('\n', _logs.SelectMany(log => log.Value.Lines.Select(line => $"{log.Key}: {line}")));

    public int PortOf(int service) => _ports[service];

    public string VolumeOf(int service) => Path.Combine(_volumes.Path, $"{service}");

    /// <summary>Starts a broker and completes when it is ready. A setting without a value is removed.</summary>
    public Task StartAsync(int service, params string[] settings)
    {
        Dictionary<string, string> values = Parse(
        [
            $"broker.id={service}", $"zookeeper.connect={ZooKeeperConnect}", "zookeeper.connection.timeout.ms=600000",
            $"listeners=PLAINTEXT://{Loopback}:{PortOf(service)}", $"log.dirs={VolumeOf(service)}", .. Settings, .. settings,
        ]);
        var broker = new Broker(new BrokerOptions
        {
            Config = BrokerConfig.Load(new ConfigInputs
            {
                Host = new HostProfile(IsContainer: false, VolumeOf(service)) { Names = this },
                Overrides = [.. values.Where(value => value.Value.Length > 0).Select(value => new ConfigAssignment(value.Key, value.Value, "the test"))],
            }),
            Storage = HostMachine.CreateStorage(),
            Time = TimeProvider.System,
            CreateRandom = HostMachine.CreateRandom,
            Loggers = _logs.GetOrAdd(service, _ => new ListLogger()),
            CreateDiscovery = (options, dialer) => new ZooKeeperDiscovery(options, new Network(this, dialer)) { Names = this },
        });
        Task start = Task.Run(() => broker.StartAsync(_ending.Token));
        _running[service] = (broker, start);
        return ExplainAsync(start);
    }

    public Task StartAllAsync(params int[] services) => Task.WhenAll(services.Select(service => StartAsync(service)));

    /// <summary>Stops brokers. Several of them are the whole cluster, so they hand nothing over.</summary>
    public async Task StopAsync(params int[] services)
    {
        foreach (int service in services)
        {
            Assert.True(_running.TryRemove(service, out (Broker Broker, Task Start) stopped));
            await stopped.Start.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await stopped.Broker.EndAsync(isWholeCluster: services.Length > 1);
        }
    }

    public void RemoveVolumes(params int[] services) => Array.ForEach(services, service => Directory.Delete(VolumeOf(service), recursive: true));

    /// <summary>Ends the brokers' connections to ZooKeeper, and fails new ones with an error.</summary>
    public void CutZooKeeper(SocketError error = SocketError.ConnectionRefused)
    {
        lock (_zooKeeperConnections)
        {
            _zooKeeperError = error;
            while (_zooKeeperConnections.TryDequeue(out IByteChannel? connection))
            {
                connection.Abort();
            }
        }
    }

    public void RestoreZooKeeper() => _zooKeeperError = SocketError.Success;

    /// <summary>A session in the project's chroot, as a neighbour has it.</summary>
    public async Task<ZooKeeperClient> ConnectToZooKeeperAsync()
    {
        var client = new ZooKeeperClient(new ConnectString([(Loopback, zooKeeperPort)], _chroot), 600_000, _dialer, TimeProvider.System);
        await UntilAsync(async () => await Record.ExceptionAsync(() => client.ConnectAsync(Cancellation)) is null, "ZooKeeper grants a session");
        return client;
    }

    public bool HasLogged(int service, string text) => _logs[service].Lines.Any(line => line.Contains(text, StringComparison.Ordinal));

    public Task UntilLoggedAsync(int service, string text) => UntilAsync(() => Task.FromResult(HasLogged(service, text)), $"broker {service} logs '{text}'");

    public Task UntilAsync(Func<Task<bool>> condition, string what) => Wait.UntilAsync(condition, () => Task.FromResult(what));

    /// <summary>Waits until every running broker tells clients of one cluster with these ids.</summary>
    public async Task AssertClusterAsync(params int[] ids)
    {
        Assert.Single(_running.Values.Select(running => running.Broker.ClusterId).Distinct());
        foreach (int service in _running.Keys)
        {
            await using KafkaClient client = Connect(service);
            await UntilAsync(
                async () => (await client.SendAsync(Destination.Any, new MetadataRequest(), Cancellation)).Brokers.Select(broker => broker.NodeId).Order().SequenceEqual(ids),
                $"broker {service} names the brokers {string.Join(", ", ids)}");
        }
    }

    /// <summary>The voters of the metadata quorum; none while it has no leader.</summary>
    public async Task<List<DescribeQuorumResponse.ReplicaState>> VotersAsync(int service)
    {
        await using KafkaClient client = Connect(service);
        var request = new DescribeQuorumRequest { Topics = [new() { TopicName = "__cluster_metadata", Partitions = [new() { PartitionIndex = 0 }] }] };
        return [.. (await client.SendAsync(Destination.Any, request, Cancellation)).Topics.SelectMany(topic => topic.Partitions).SelectMany(partition => partition.CurrentVoters)];
    }

    /// <summary>Creates a topic and writes its name to it with acks=all.</summary>
    public async Task WriteAsync(int service, string topic, short replicas)
    {
        await using KafkaClient client = Connect(service);
        var request = new CreateTopicsRequest { TimeoutMs = 60_000, Topics = [new() { Name = topic, NumPartitions = 1, ReplicationFactor = replicas }] };
        await UntilAsync(
            async () => (await client.SendAsync(Destination.Any, request, Cancellation)).Topics[0].ErrorCode is ErrorCode.None or ErrorCode.TopicAlreadyExists, $"{topic} is created");
        await using var producer = new Producer(client, ProducerOptions.From(SettingsFor(service)));
        Assert.Null((await producer.ProduceAsync(new ProducerRecord(topic, null, Encoding.UTF8.GetBytes(topic)), Cancellation)).Error);
    }

    public async Task UntilInSyncAsync(int service, string topic, int replicas)
    {
        await using KafkaClient client = Connect(service);
        var request = new MetadataRequest { Topics = [new() { Name = topic }], AllowAutoTopicCreation = false };
        await UntilAsync(
            async () => (await client.SendAsync(Destination.Any, request, Cancellation)).Topics is [{ Partitions: [var partition] }] && partition.IsrNodes.Count == replicas,
            $"{topic} has {replicas} replicas in sync");
    }

    public async Task AssertReadableAsync(int service, string topic)
    {
        await using KafkaClient client = Connect(service);
        await using var reader = new PartitionReader(client, ReaderOptions.From(SettingsFor(service)));
        reader.Assign(new TopicPartition(topic, 0), OffsetRequests.Earliest);
        List<string> values = [];
        await UntilAsync(
            async () =>
            {
                foreach (Wire.Records.Record record in await reader.ReadAsync(Cancellation))
                {
                    values.Add(Encoding.UTF8.GetString(record.Value));
                }

                return values.Count > 0;
            },
            $"{topic} has its record");
        Assert.Equal([topic], values);
    }

    IReadOnlyList<IPAddress> IHostNames.Resolve(string host) => IPAddress.TryParse(host, out IPAddress? address) ? [address] : [];

    bool IHostNames.IsLocal(IPAddress address) => IPAddress.IsLoopback(address);

    public async ValueTask DisposeAsync()
    {
        TestContext.Current.TestOutputHelper?.WriteLine(Logs);
        await _ending.CancelAsync();
        await StopAsync([.. _running.Keys]);
        _ending.Dispose();
        _dialer.Dispose();
        _volumes.Dispose();
        _ports.Dispose();
    }

    private static Dictionary<string, string> Parse(string[] lines) =>
        lines.Select(line => line.Split('=', 2)).GroupBy(pair => pair[0]).ToDictionary(same => same.Key, same => same.Last()[1]);

    private ClientSettings SettingsFor(int service) => new(Parse(
        [$"bootstrap.servers={Loopback}:{PortOf(service)}", "default.api.timeout.ms=120000", "retry.backoff.max.ms=100", "reconnect.backoff.max.ms=100", .. ClientSettings]));

    private KafkaClient Connect(int service) =>
        KafkaClient.Create(SettingsFor(service), ClientOptions.From(SettingsFor(service)), new Network(this, _dialer), "1", TimeProvider.System, new Random(1));

    private async Task ExplainAsync(Task start)
    {
        await UntilAsync(() => Task.FromResult(start.IsCompleted), "the broker is ready");
        await start;
    }

    /// <summary>The network between the services. It asks no name service.</summary>
    private sealed class Network(ComposeProject project, IChannelDialer dialer) : IChannelDialer
    {
        public async ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation)
        {
            bool isPublished = host == DockerHost && Enumerable.Range(1, Services).Any(service => project.PortOf(service) == port);
            if (host != Loopback && !isPublished)
            {
                return new DialResult(null, $"{host} does not forward port {port}");
            }

            DialResult dialled = await dialer.DialAsync(Loopback, port, cancellation);
            if (port != project.ZooKeeperPort)
            {
                return dialled;
            }

            lock (project._zooKeeperConnections)
            {
                if (project._zooKeeperError is var error and not SocketError.Success)
                {
                    dialled.Channel?.Dispose();
                    return new DialResult(null, $"{error}") { Error = error };
                }

                if (dialled.Channel is { } channel)
                {
                    project._zooKeeperConnections.Enqueue(channel);
                }

                return dialled;
            }
        }
    }
}
