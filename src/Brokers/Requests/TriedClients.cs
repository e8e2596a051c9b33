using Compat.Client.Cluster;
using Compat.Client.Peers;

namespace Compat.Brokers.Requests;

/// <summary>
/// The departures from Kafka that each client gets, by the software in its ApiVersions request. Clients are tested only against Kafka,
/// so add a departure here only after trying it with that client under faults.
/// </summary>
internal static class TriedClients
{
    /// <summary>Whether a departure applies to the sender of a request.</summary>
    public static bool ClientGets(this RequestContext context, Departures departure) =>
        (DeparturesOf(context.Connection.SoftwareName, context.Connection.SoftwareVersion) & departure) != 0;

    private static Departures DeparturesOf(string software, string version) => software switch
    {
        "apache-kafka-java" => Departures.RefuseUnknownProducer | Departures.ShortHeartbeats | Departures.ShortShareHeartbeats,
        "kgo" or KafkaClient.SoftwareName => Departures.ShortHeartbeats | Departures.ShortShareHeartbeats,
        _ when ClientSoftware.IsLibrdkafka(software, version) =>
            Departures.ShortShareHeartbeats | Departures.DisconnectAtFormerCoordinator | Departures.ShortFirstWaits | Departures.AbortAtMissingPartition | Departures.HeldJoins,
        _ => Departures.None,
    };
}
