using Compat.Brokers.Faults;
using Compat.Testing;
using Compat.Testing.Cluster;
using Compat.Testing.Records;
using Compat.Web.Control;

namespace Compat.Server.TestClusters.Api;

/// <summary>Faults of requests.</summary>
internal static class FaultRoutes
{
    public static void Add(ControlRoutes routes)
    {
        routes.Operation("add-fault", (cluster, call) => Task.FromResult<Reply>(Inject(cluster, call.ReadFault())));
        routes.Command<FaultRequest>("remove-fault", (cluster, request) => cluster.Faults.Find(request.Fault).Release());
        routes.Command<EmptyRequest>("clear-faults", (cluster, _) => cluster.Kafka.Faults.Clear());
        routes.Query<HitsExpectation>("expect-hits", ExpectHitsAsync);
    }

    private static FaultReply Inject(HostedCluster cluster, Fault fault)
    {
        // The lookup refuses an unknown broker, whose fault would never hit.
        FaultList list = (fault.Broker is { } id ? cluster.Kafka.Broker(id).Faults : cluster.Kafka.Faults).List;
        return new FaultReply(cluster.Faults.Add(() =>
        {
            list.Add(fault);
            return new KafkaFault(list, fault);
        }));
    }

    private static async Task<Reply> ExpectHitsAsync(HostedCluster cluster, HitsExpectation request)
    {
        RequestValues.CheckRange("count", request.Count, 0);
        KafkaFault fault = cluster.Faults.Find(request.Fault);
        try
        {
            TimeSpan within = RequestValues.Within(request.WithinMs) ?? Patience.Default;
            await fault.WaitForHitsAsync(request.Count ?? 1, within, cluster.Kafka.Disposing);
            return new HitsReply(fault.Hits);
        }
        catch (TimeoutException e)
        {
            throw ControlException.Assertion($"{e.Message}\n{Report.RegistryFaults(cluster.Kafka)}{Report.Requests(cluster.Kafka.Traffic).TrimEnd()}");
        }
    }
}
