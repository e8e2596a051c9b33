using Compat.Client.Cluster;
using Compat.Tools.Framework;

namespace Compat.Tools.Partitions;

/// <summary>The options of kafka-reassign-partitions. <see cref="Reassignment"/> has its actions.</summary>
internal static class ReassignPartitionsTool
{
    public static Command Declare() => new(Dialect.Jopt, "Moves partitions between brokers and log directories.", RunAsync)
    {
        Options =
        [
            Connection.BootstrapServer(),
            Connection.BootstrapController(),
            Connection.CommandConfig(),
            Option.Flag("generate", "propose a plan, and change nothing"),
            Option.Flag("execute", "start the moves of a plan"),
            Option.Flag("verify", "print the progress of a plan, and remove the throttles when all moves have ended"),
            Option.Flag("cancel", "stop the moves of a plan, and remove the throttles"),
            Option.Flag("list", "print the partitions that are moving"),
            Option.Value("topics-to-move-json-file", "FILE", """the topics for --generate, as {"topics":[{"topic":"orders"}]}"""),
            Option.Value("broker-list", "IDS", "the ids of the brokers for --generate, separated by commas"),
            Option.Flag("disable-rack-aware", "with --generate, ignore racks"),
            Option.Value("reassignment-json-file", "FILE", """the plan, as {"partitions":[{"topic":"orders","partition":0,"replicas":[1,2]}]}; an entry may have "log_dirs" too"""),
            Option.Flag("additional", "with --execute, start although other partitions are moving, or change the throttle"),
            Option.Flag("disallow-replication-factor-change", "with --execute, refuse a different number of replicas"),
            Option.Value("throttle", "BYTES", "the limit per second for moves between brokers").Default("-1"),
            Option.Value("replica-alter-log-dirs-throttle", "BYTES", "the limit per second for moves between log directories").Default("-1"),
            Option.Value("timeout", "MS", "how long to wait for moves between log directories to start").Default("10000"),
            Option.Flag("preserve-throttles", "with --verify or --cancel, keep the throttles"),
            Option.Output(),
            Connection.ZooKeeper(),
        ],
        DescribeParseError = ToolException.Uncaught,
        OnFailure = (run, error) =>
        {
            run.Out.WriteLine(error.JavaClass == ToolException.Terse ? error.Message : $"Error: {error.Summary()}");
            return 1;
        },
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        string action = Check(run.Arguments);
        KafkaClient client = await run.ConnectAsync();
        var reassignment = new Reassignment(run, client);
        if (action == "verify")
        {
            return await reassignment.VerifyAsync();
        }

        await (action switch
        {
            "generate" => reassignment.GenerateAsync(),
            "execute" => reassignment.ExecuteAsync(),
            "cancel" => reassignment.CancelAsync(),
            _ => reassignment.ListAsync(),
        });
        return 0;
    }

    /// <summary>Returns the action.</summary>
    private static string Check(ParsedArguments arguments)
    {
        string[] actions = ["generate", "execute", "verify", "cancel", "list"];
        if (Array.FindAll(actions, arguments.Has) is not [var action])
        {
            throw new UsageException("Command must include exactly one action: --generate, --execute, --verify, --cancel, --list");
        }

        if (arguments.Count("bootstrap-server", "bootstrap-controller") is not 1 and var count)
        {
            throw new UsageException(count == 0
                ? "Please specify either --bootstrap-server or --bootstrap-controller"
                : "Please don't specify both --bootstrap-server and --bootstrap-controller");
        }

        string[] required = action switch { "generate" => ["topics-to-move-json-file", "broker-list"], "list" => [], _ => ["reassignment-json-file"] };
        string[] optional = action switch
        {
            "generate" => ["disable-rack-aware"],
            "execute" => ["additional", "throttle", "replica-alter-log-dirs-throttle", "timeout", "disallow-replication-factor-change"],
            "verify" => ["preserve-throttles"],
            "cancel" => ["bootstrap-controller", "preserve-throttles", "timeout"],
            _ => ["bootstrap-controller"],
        };
        arguments.Require(required);
        if (arguments.Sequence.Except([action, "bootstrap-server", "command-config", "output", "strict", .. required, .. optional]).FirstOrDefault() is { } other)
        {
            throw new UsageException($"Option \"[{other}]\" can't be used with action \"[{action}]\"");
        }

        // A wrong number must not stop a reassignment that has already started.
        _ = (arguments.Long("throttle"), arguments.Long("replica-alter-log-dirs-throttle"), arguments.Long("timeout"));
        return action;
    }
}
