using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Versions;

/// <summary>kafka-broker-api-versions. Scripts use it as a health check, so it does not wait for a broker that is down.</summary>
internal static class BrokerApiVersionsTool
{
    public static Command Declare() => new(Dialect.Jopt, "Prints the API versions of each broker, and fails at once if no broker answers.", RunAsync)
    {
        Options = [Connection.BootstrapServer().Required(), Connection.CommandConfig(), Option.Output()],
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        KafkaClient client = await run.ConnectAsync(run.ClientProperties(), failure: null);
        MetadataResponse cluster;
        try
        {
            await client.ConnectAsync();
            cluster = await client.SendAsync(
                Destination.Any, client.Request(new MetadataRequest { Topics = [] }, minVersion: 1), response => response.Brokers.Count == 0 ? ErrorCode.NetworkException : ErrorCode.None);
        }
        catch (KafkaException e) when (e.Error.IsRetriable())
        {
            IEnumerable<string> servers = client.Options.BootstrapServers.Select((server, index) => NodeVersions.Describe(server.Host, server.Port, ~index, rack: null));
            throw new ToolException($"Request METADATA failed on brokers [{string.Join(", ", servers)}]", "java.lang.RuntimeException") { Advice = $"Cause: {e.Message}" };
        }

        bool hasAll = true;
        foreach (MetadataResponse.MetadataResponseBroker broker in cluster.Brokers.OrderBy(broker => broker.NodeId))
        {
            hasAll &= await NodeVersions.PrintAsync(run, client, broker.NodeId, broker.Host, broker.Port, broker.Rack);
        }

        return hasAll ? 0 : run.LenientExitCode;
    }
}
