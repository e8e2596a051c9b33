using Compat.Client.Cluster;
using Compat.Replication.Metadata;
using Compat.Tools.Framework;
using Compat.Wire;
using Setting = Compat.Wire.Messages.DescribeConfigsResponse.DescribeConfigsResourceResult;

namespace Compat.Tools.Configs;

/// <summary>kafka-client-metrics.</summary>
internal static class ClientMetricsTool
{
    public static Command Declare() => new(Dialect.Jopt, "Manages subscriptions to the metrics of clients.", RunAsync)
    {
        Options =
        [
            Connection.BootstrapServer(),
            Connection.CommandConfig(),
            Option.Flag("list", "print the names of the subscriptions"),
            Option.Flag("describe", "print the settings of one or all subscriptions"),
            Option.Flag("alter", "create or change a subscription"),
            Option.Flag("delete", "delete a subscription"),
            Option.Value("name", "NAME", "the subscription"),
            Option.Flag("generate-name", "with --alter, create a subscription with a random name"),
            Option.Value("interval", "MS", "the time between two reports; empty for the default"),
            Option.Value("match", "LIST", "selects clients, such as client_id=app.*; empty for all").Repeated(),
            Option.Value("metrics", "LIST", "prefixes of metric names, or * for all").Repeated(),
            Option.Output(),
        ],
        OnFailure = Report,
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        Check(arguments);
        string? name = arguments.Has("generate-name") ? Uuid.Create(run.Context.CreateRandom()).ToString() : arguments.Text("name");
        KafkaClient client = await run.ConnectAsync();
        if (arguments.Has("alter"))
        {
            Dictionary<string, string> given = arguments.Sequence.Intersect(["interval", "match", "metrics"])
                .ToDictionary(option => option == "interval" ? "interval.ms" : option, option => string.Join(',', arguments.All(option)));
            List<string> deleted = [.. given.Keys.Where(key => given[key].Length == 0)];
            deleted.ForEach(key => given.Remove(key));
            await ConfigRequests.AlterAsync(run, client, Subscription(name!), given, deleted);
            run.Print($"Altered client metrics config for {name}.", new() { ["name"] = name });
        }
        else if (arguments.Has("delete"))
        {
            List<Setting> settings = await ConfigRequests.DescribeAsync(run, client, Subscription(name!));
            await ConfigRequests.AlterAsync(run, client, Subscription(name!), [], settings.ConvertAll(setting => setting.Name));
            run.Print($"Deleted client metrics config for {name}.", new() { ["name"] = name });
        }
        else
        {
            await PrintAsync(run, client, name);
        }

        return 0;
    }

    private static async Task PrintAsync(ToolRun run, KafkaClient client, string? only)
    {
        List<string> names = (await ConfigRequests.ListAsync(run, client, ConfigResourceType.ClientMetrics)).FindAll(name => only is null || name == only);
        bool isList = run.Arguments.Has("list");
        if (names.Count == 0 && (only is not null || (isList && !run.IsJson)))
        {
            run.Out.WriteLine(isList ? "" : $"The client metric resource {only} doesn't exist and doesn't have dynamic config.");
        }

        foreach (string name in names)
        {
            if (isList)
            {
                run.Print(run.OneLine(name), new() { ["name"] = name });
                continue;
            }

            List<Setting> settings = await ConfigRequests.DescribeAsync(run, client, Subscription(name));
            run.Print(
                $"Client metrics configs for {run.OneLine(name)} are:{string.Concat(settings.Select(setting => $"\n  {setting.Name}={run.OneLine(setting.Value ?? "")}"))}",
                new() { ["name"] = name, ["configs"] = settings.ToDictionary(setting => setting.Name, setting => setting.Value) });
        }
    }

    private static void Check(ParsedArguments arguments)
    {
        if (arguments.Count("alter", "delete", "describe", "list") != 1)
        {
            throw new UsageException("Command must include exactly one action: --alter, --delete, --describe or --list.");
        }

        string[] changes = ["generate-name", "interval", "match", "metrics"];
        arguments.Exclude("delete", changes);
        arguments.Exclude("describe", changes);
        arguments.Exclude("list", ["name", .. changes]);
        string? problem = !arguments.Has("bootstrap-server") ? "--bootstrap-server must be specified."
            : arguments.Has("alter") && arguments.Count("name", "generate-name") != 1 ? "One of --name or --generate-name must be specified with --alter."
            : arguments.Has("delete") && !arguments.Has("name") ? "A client metrics resource name must be specified with --delete."
            : arguments.Text("interval") is { Length: > 0 } interval && JavaText.TryParse(interval, int.MinValue, int.MaxValue) is null
            ? "Invalid interval value. Enter an integer, or leave empty to reset."
            : null;
        if (problem is not null)
        {
            throw new UsageException(problem);
        }
    }

    private static ConfigResource Subscription(string name) => new(ConfigResourceType.ClientMetrics, name);

    private static int Report(ToolRun run, ToolException error)
    {
        if (error.Error == ErrorCode.None)
        {
            return run.Fail(error);
        }

        run.Out.WriteLine($"Error while executing client metrics command : {error.Message}");
        run.LogError(error.WithClass);
        return 1;
    }
}
