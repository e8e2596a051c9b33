using Compat.Platform.Processes;
using Compat.Testing;
using Compat.Testing.Cluster;
using Compat.Web.Control;

namespace Compat.Server.TestClusters.Api;

/// <summary>The processes, networks, disks and roles of brokers.</summary>
internal static class BrokerRoutes
{
    public static void Add(ControlRoutes routes)
    {
        Change("stop", broker => broker.StopAsync());
        Change("kill", broker => broker.KillAsync());
        Change("start", broker => StartInTimeAsync(broker, broker.StartAsync));
        Change("restart", broker => StartInTimeAsync(broker, broker.RestartAsync));
        Switch("pause", broker => broker.Pause());
        Switch("resume", broker => broker.Resume());
        Switch("rejoin", broker => broker.Rejoin());
        Switch("fill-disk", broker => broker.FillDisk());
        Switch("break-disk", broker => broker.BreakDisk());
        Switch("repair-disk", broker => broker.RepairDisk());
        routes.Command<IsolateRequest>("isolate", (cluster, request) =>
            cluster.Kafka.Broker(request.Broker).Isolate(request.FromClients ?? false));
        routes.Command<MoveLeaderRequest>("move-leader", (cluster, request) =>
            cluster.Kafka.MoveLeaderAsync(request.Topic, request.Partition ?? 0, cluster.Kafka.Broker(request.Broker)));
        routes.Query<PartitionRequest>("leader", (cluster, request) =>
            new BrokerReply(cluster.Kafka.LeaderOf(request.Topic, request.Partition ?? 0).Id));
        routes.Query<GroupRequest>("coordinator", async (cluster, request) =>
            new BrokerReply((await cluster.Kafka.FindCoordinatorAsync(request.Group)).Id));
        routes.Query<EmptyRequest>("controller", (cluster, _) => new BrokerReply(cluster.Kafka.Controller.Id));

        void Change(string name, Func<KafkaBroker, Task> change) =>
            routes.Command<BrokerRequest>(name, (cluster, request) => change(cluster.Kafka.Broker(request.Broker)));

        void Switch(string name, Action<KafkaBroker> change) =>
            routes.Command<BrokerRequest>(name, (cluster, request) => change(cluster.Kafka.Broker(request.Broker)));
    }

    private static async Task StartInTimeAsync(KafkaBroker broker, Func<CancellationToken, Task> start)
    {
        using var timeout = new CancellationTokenSource(Patience.Default, HostMachine.RunningTime);
        try
        {
            await start(timeout.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            throw ControlException.Failed($"Broker {broker.Id} has not started within {Patience.Default.TotalSeconds} s. "
                + "It must reach a majority of the controllers, so end its isolation or start several brokers concurrently.");
        }
    }
}
