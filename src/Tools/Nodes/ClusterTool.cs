using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Tools.Maintenance;
using Compat.Tools.Versions;
using Compat.Wire.Messages;

namespace Compat.Tools.Nodes;

/// <summary>kafka-cluster.</summary>
internal static class ClusterTool
{
    public static Command Declare()
    {
        Option[] connection =
        [
            Connection.BootstrapServer().Short('b').InGroup("bootstrap", required: true),
            Connection.BootstrapController().Short('C').InGroup("bootstrap", required: true),
            Connection.CommandConfig().Short('c'),
            Connection.OldCommandConfig("config"),
        ];
        Option id = Option.Value("id", "ID", "the node's id").Short('i').Integer().Required();
        return new(Dialect.Argparse, "Checks and balances a cluster, prints its id and nodes, and removes nodes.")
        {
            Options = [Option.Output()],
            Subcommands =
            [
                new("cluster-id", "Prints the cluster's id.", PrintIdAsync) { Options = connection },
                new("unregister", "Removes the registration of a broker.", run => UnregisterAsync(run, isBroker: true)) { Options = [.. connection, id] },
                new("unregister-controller", "Removes the registration of a controller.", run => UnregisterAsync(run, isBroker: false)) { Options = [.. connection, id] },
                new("list-endpoints", "Prints the addresses of the brokers or controllers.", ListAsync)
                {
                    Options = [.. connection, Option.Flag("include-fenced-brokers", "also print brokers that are registered but not running")],
                },
                new("api-versions", "Prints the API versions of each broker or controller.", PrintVersionsAsync) { Options = connection },
                .. ClusterCommands.Declare(),
            ],
            OnFailure = AdminCalls.Report,
        };
    }

    public static async Task UnregisterControllerAsync(ToolRun run, KafkaClient client, int id)
    {
        run.Call = "unregisterController";
        UnregisterControllerResponse response = await client.SendAsync(Destination.Controller, new UnregisterControllerRequest { ControllerId = id });
        ToolException.ThrowIfError(response.ErrorCode, response.ErrorMessage);
    }

    private static async Task<int> PrintIdAsync(ToolRun run)
    {
        string id = (await run.DescribeNodesAsync(await run.ConnectAsync())).ClusterId;
        run.Print(id.Length == 0 ? "No cluster ID found. The Kafka version is probably too old." : $"Cluster ID: {id}", new() { ["clusterId"] = id });
        return 0;
    }

    private static async Task<int> UnregisterAsync(ToolRun run, bool isBroker)
    {
        int id = run.Arguments.Int("id")!.Value;
        KafkaClient client = await run.ConnectAsync();
        if (isBroker)
        {
            run.Call = "unregisterBroker";
            UnregisterBrokerResponse response = await client.SendAsync(Destination.Controller, new UnregisterBrokerRequest { BrokerId = id });
            ToolException.ThrowIfError(response.ErrorCode, response.ErrorMessage);
        }
        else
        {
            await UnregisterControllerAsync(run, client, id);
        }

        run.Print($"{(isBroker ? "Broker" : "Controller")} {id} is no longer registered.", new() { ["id"] = id });
        return 0;
    }

    private static async Task<int> ListAsync(ToolRun run)
    {
        bool isController = run.Arguments.Has("bootstrap-controller"), includeFenced = run.Arguments.Has("include-fenced-brokers");
        if (isController && includeFenced)
        {
            throw new ToolException("The option --include-fenced-brokers is only supported with --bootstrap-server option");
        }

        Column[] state = isController ? [] : [new("STATE", 10)];
        var table = new Table(TableLayout.FullyPadded, [new("ID", 10), new("HOST"), new("PORT", 10), new("RACK", 10), .. state, new("ENDPOINT_TYPE", 15)]) { Missing = "null" };
        foreach (DescribeClusterResponse.DescribeClusterBroker node in (await run.DescribeNodesAsync(await run.ConnectAsync(), includeFenced)).Brokers)
        {
            object?[] role = isController ? ["controller"] : [node.IsFenced ? "fenced" : "unfenced", "broker"];
            table.Add([node.BrokerId, node.Host, node.Port, node.Rack, .. role]);
        }

        run.Print(table);
        return 0;
    }

    private static async Task<int> PrintVersionsAsync(ToolRun run)
    {
        KafkaClient client = await run.ConnectAsync();
        bool hasAll = true;
        foreach (DescribeClusterResponse.DescribeClusterBroker node in (await run.DescribeNodesAsync(client)).Brokers)
        {
            hasAll &= await NodeVersions.PrintAsync(run, client, node.BrokerId, node.Host, node.Port, node.Rack);
        }

        return hasAll ? 0 : run.LenientExitCode;
    }
}
