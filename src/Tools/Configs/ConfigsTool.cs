using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Configs;

/// <summary>kafka-configs.</summary>
internal static class ConfigsTool
{
    public static Command Declare() => new(Dialect.Jopt, "Describes and changes settings, quotas and SCRAM credentials.", RunAsync)
    {
        Options =
        [
            Connection.BootstrapServer(),
            Connection.BootstrapController(),
            Connection.CommandConfig(),
            Option.Flag("describe", "print the settings that were set on the entities"),
            Option.Flag("alter", "change the settings of an entity"),
            Option.Flag("all", "with --describe, also print defaults and static settings"),
            Option.Value("entity-type", "TYPE", $"one of {string.Join(", ", ConfigEntity.Types)}; users and clients can be combined").Repeated().Suggests(ConfigEntity.Types),
            Option.Value("entity-name", "NAME", "the entity's name, address or broker id").Repeated(),
            Option.Flag("entity-default", "the default for all clients, users, brokers or ips"),
            Option.Value("topic", "TOPIC", "a topic"),
            Option.Value("client", "ID", "a client id"),
            Option.Value("user", "NAME", "a user"),
            Option.Value("broker", "ID", "a broker"),
            Option.Value("broker-logger", "ID", "the log levels of a broker"),
            Option.Value("ip", "ADDRESS", "a client address"),
            Option.Value("client-metrics", "NAME", "a subscription to client metrics"),
            Option.Value("group", "GROUP", "a group"),
            .. ConfigEntity.TypesWithDefault.Select(type => Option.Flag($"{ConfigEntity.OptionOf(type)}-defaults", $"the default for all {type}")),
            Option.Value("add-config", "LIST", "settings to set, such as a=1,b=[x,y] or SCRAM-SHA-256=[iterations=8192,password=secret]"),
            Option.Value("add-config-file", "FILE", "properties file with settings to set"),
            Option.Value("delete-config", "LIST", "names of settings to delete, separated by commas").Repeated(),
            Option.Output(),
            Connection.ZooKeeper(),
            Option.Removed("zk-tls-config-file", "use --bootstrap-server, and put TLS settings in the file of --command-config"),
            Option.Removed("force", "leave it out"),
        ],
        OnFailure = Report,
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        if (arguments.Count("describe", "alter") != 1)
        {
            throw new UsageException("Command must include exactly one action: --describe, --alter");
        }

        arguments.Exclude("describe", "add-config", "add-config-file", "delete-config");
        List<ConfigEntity> entities = await ConfigEntity.ReadAsync(run);
        if (arguments.Count("bootstrap-server", "bootstrap-controller") is not 1 and var count)
        {
            throw new ToolException(count == 0
                ? "Either --bootstrap-server or --bootstrap-controller must be specified."
                : "Only one of --bootstrap-server or --bootstrap-controller can be specified");
        }

        ConfigChanges? changes = arguments.Has("alter") ? ConfigChanges.Read(run) : null;
        KafkaClient client = await run.ConnectAsync();
        ConfigEntity first = entities[0];
        if (changes is null)
        {
            await (first.HasQuotas ? QuotaConfigs.DescribeAsync(run, client, entities) : ResourceConfigs.DescribeAsync(run, client, first));
            return 0;
        }

        await (first.HasQuotas ? QuotaConfigs.AlterAsync(run, client, entities, changes) : ResourceConfigs.AlterAsync(run, client, first, changes));
        run.Print(
            first.Name is "" ? $"Completed updating default config for {first.Type} in the cluster." : $"Completed updating config for {first.Singular} {first.Name}.",
            new() { ["entityType"] = first.Type, ["entityName"] = first.Name });
        return 0;
    }

    /// <summary>Wrong use is one line. Other failures follow the command line.</summary>
    private static int Report(ToolRun run, ToolException error)
    {
        bool isWrongUse = error.Error == ErrorCode.None && (error.JavaClass == ToolException.IllegalArgument || error.JavaClass.StartsWith("joptsimple", StringComparison.Ordinal));
        run.Error.WriteLine(isWrongUse ? error.Message : $"Error while executing config command with args '{ConfigChanges.WithoutSecrets(run.Arguments)}'\n{error.WithClass}");
        return 1;
    }
}
