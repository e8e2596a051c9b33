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
/// Opens a port and runs a metadata quorum that nobody uses, beside the first start in a process. Most of that start is the runtime's loading of code, one
/// class after the other. So another processor loads the code of the sockets and the quorum while the first one is still at the settings.
/// </summary>
internal static class Rehearsal
{
    private static readonly Lazy<Task> Run = new(() => Task.Run(RunAsync));

    /// <summary>Begins it at the first call. Its end is not waited for, and what goes wrong in it concerns nobody.</summary>
    public static void Begin()
    {
        if (Environment.ProcessorCount > 1)
        {
            _ = Run.Value;
        }
    }

    private static async Task RunAsync()
    {
        TimeProvider time = HostMachine.Time;
        Random random = HostMachine.CreateRandom();
        Uuid id = Uuid.Create(random);
        string cluster = id.ToString();
        var storage = new MemoryStorage(time);
        Listen(storage);
        var context = new LogContext(storage, time, random, NullLogger.Instance);
        await using var quorum = new KRaftQuorum(new MetadataQuorumOptions { NodeId = 1, LogDirectory = "/data", DirectoryId = id }, context, random);
        QuorumController? active = null;
        var loader = new MetadataLoader(leader => active!.OnLeaderChange(leader), _ => { });

        // Nobody changes a setting here, so none needs to be checked.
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
    }

    // Nobody is accepted: to end that is an error, whose code no start needs.
    private static void Listen(IStorage disk)
    {
        using var machine = new Machine(disk);
        using var network = new ProcessNetwork(new ClusterNetwork(), machine, new ProcessGate(), new SocketOptions(-1, -1, 1));
        using IChannelListener listener = network.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
    }
}
