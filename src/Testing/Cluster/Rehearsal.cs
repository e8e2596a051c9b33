using System.Net;
using Compat.Brokers.Hosting;
using Compat.Brokers.Platform;
using Compat.Brokers.Transport;
using Compat.Client.Peers;
using Compat.Log;
using Compat.Log.Storage;
using Compat.Platform;
using Compat.Replication.Brokers;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Testing.Cluster;

/// <summary>
/// Warms up the runtime during the first start in a process, by opening a port and running a throwaway metadata quorum. That start mostly loads
/// classes one after another. Here a second core loads the socket and quorum code while the first still reads the settings.
/// </summary>
internal static class Rehearsal
{
    private static readonly Lazy<Thread> Runner = new(StartThread);

    /// <summary>Starts the warm-up at the first call. Its completion and its failures are ignored.</summary>
    public static void Begin()
    {
        if (Environment.ProcessorCount > 1)
        {
            _ = Runner.Value;
        }
    }

    // The thread pool would take several milliseconds of the caller's time to initialize.
    private static Thread StartThread()
    {
        var thread = new Thread(static () => _ = RunAsync()) { IsBackground = true, Name = "warm-up" };
        thread.UnsafeStart();
        return thread;
    }

    private static async Task RunAsync()
    {
        TimeProvider time = HostMachine.Time;
        var storage = new MemoryStorage(time);
        using var machine = new Machine(storage);
        using var network = new ProcessNetwork(new ClusterNetwork(), machine, new ProcessGate(), new SocketOptions(-1, -1, 1));
        using IChannelListener listener = network.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        await RunQuorumAsync(storage, time);
    }

    private static async Task RunQuorumAsync(IStorage storage, TimeProvider time)
    {
        Random random = HostMachine.CreateRandom();
        Uuid id = Uuid.Create(random);
        string cluster = id.ToString();
        var context = new LogContext(storage, time, random, NullLogger.Instance);
        await using var quorum = new KRaftQuorum(new MetadataQuorumOptions { NodeId = 1, LogDirectory = "/data", DirectoryId = id }, context, random);
        QuorumController? active = null;
        var loader = new MetadataLoader(leader => active!.OnLeaderChange(leader), _ => { });

        // No setting changes here, so the controller needs no validator.
        using var controller = active = new QuorumController(new ControllerOptions { NodeId = 1, ClusterId = cluster }, quorum, loader, configs: null!, time, random);
        var peers = new PeerNetwork(new ClusterNetwork(), new PeerOptions { ClientId = "1", SoftwareVersion = Broker.Version }, time);
        await using var channel = new ControllerChannel(controller, () => quorum.Leader, _ => null, peers);
        await using var broker = new BrokerLifecycle(
            new BrokerLifecycleOptions { BrokerId = 1, ClusterId = cluster, IncarnationId = id, Endpoints = [new("PLAINTEXT", "localhost", 1, 0)], Directories = [id] },
            channel,
            () => [],
            time,
            NullLogger<BrokerLifecycle>.Instance);
        loader.AddPublisher(broker);
        quorum.Start(loader);
        await broker.StartAsync();

        // Releasing these objects loads more code, which would compete with the start and the test's first requests.
        await Task.Delay(TimeSpan.FromSeconds(1), time);
    }
}
