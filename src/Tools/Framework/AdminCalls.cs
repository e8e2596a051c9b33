using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Framework;

/// <summary>What the administration tools share: the nodes of a cluster, and Kafka's wording of a failed call.</summary>
internal static class AdminCalls
{
    public const sbyte ControllerEndpoints = 2;

    private const sbyte BrokerEndpoints = 1;

    /// <summary>Whether the client was created for <c>--bootstrap-controller</c>.</summary>
    public static bool TalksToControllers(this KafkaClient client) => client.Options.Directory is not null;

    /// <summary>The cluster id with the brokers, or with the controllers, sorted by id.</summary>
    public static async Task<DescribeClusterResponse> DescribeNodesAsync(this ToolRun run, KafkaClient client, bool includeFenced = false)
    {
        run.Call = "listNodes";
        DescribeClusterResponse cluster;
        if (client.TalksToControllers() || includeFenced)
        {
            var request = new DescribeClusterRequest { EndpointType = client.TalksToControllers() ? ControllerEndpoints : BrokerEndpoints, IncludeFencedBrokers = includeFenced };
            cluster = await client.SendAsync(Destination.Any, request);
            ToolException.ThrowIfError(cluster.ErrorCode, cluster.ErrorMessage);
        }
        else
        {
            // Brokers before Kafka 2.8 lack DescribeCluster. A broker that is starting lists no brokers.
            MetadataResponse metadata = await client.SendAsync(
                Destination.Any, client.Request(new MetadataRequest { Topics = [] }, minVersion: 2), response => response.Brokers.Count == 0 ? ErrorCode.LeaderNotAvailable : ErrorCode.None);
            cluster = new() { ClusterId = metadata.ClusterId ?? "" };
            metadata.Brokers.ForEach(broker => cluster.Brokers.Add(new() { BrokerId = broker.NodeId, Host = broker.Host, Port = broker.Port, Rack = broker.Rack }));
        }

        cluster.Brokers.Sort((one, other) => one.BrokerId.CompareTo(other.BrokerId));
        return cluster;
    }

    /// <summary>The first line of a failure. Java's futures put the class of a cluster's error in front of its message.</summary>
    public static string Summary(this ToolException error) => error.Error == ErrorCode.None ? error.Message : error.WithClass;

    /// <summary>A <see cref="Command.OnFailure"/> that writes the summary to stderr.</summary>
    public static int Report(ToolRun run, ToolException error) =>
        run.Fail(error.Summary());

    /// <summary>Escapes a line for a terminal, including tabs and line feeds, so that a name in it cannot imitate further lines.</summary>
    public static string OneLine(this ToolRun run, string text) => run.Out.IsTerminal ? OutputWriter.Escape(text) : text;
}
