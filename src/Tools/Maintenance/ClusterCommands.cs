using Compat.Operations.Maintenance;
using Compat.Tools.Framework;

namespace Compat.Tools.Maintenance;

/// <summary>compat cluster health, balance and remove. Kafka's tool lacks them.</summary>
internal static class ClusterCommands
{
    private const string Program = "compat cluster";

    public static Command[] Declare() =>
    [
        new("health", "Says whether the cluster is healthy, and exits with 0 or 1.", HealthVerdict.RunAsync)
        {
            Options =
            [
                Option.Value("wait", "SECONDS", "wait so long for a healthy cluster").Integer(),
                Option.Value("brokers", "N", "also demand so many running brokers").Integer(),
                .. Connection.OwnCommandOptions(),
            ],
            OnFailure = Report,
        },
        new("balance", "Spreads replicas and leaders evenly over the brokers.", run => MaintenanceRun.ChangeAsync(run, Program, ClusterBalance.RunAsync))
        {
            Options = [MaintenanceRun.Throttle(), MaintenanceRun.DryRun(), .. Connection.OwnCommandOptions()],
            OnFailure = Report,
        },
        new("remove", "Moves a broker's replicas to the others, and unregisters it.", RemoveAsync)
        {
            Options =
            [
                Option.Value("id", "ID", "the broker's id").Short('i').Integer().Repeated(),
                Option.Value("above", "ID", "all brokers with a higher id, if there are any").Integer(),
                MaintenanceRun.Throttle(),
                MaintenanceRun.DryRun(),
                .. Connection.OwnCommandOptions(),
            ],
            OnFailure = Report,
        },
    ];

    private static Task<int> RemoveAsync(ToolRun run)
    {
        UsageException.ThrowIf(run.Arguments.Count("id", "above") == 0, "name the broker, as in: compat cluster remove --id 4");
        int[] ids = [.. run.Arguments.All("id").Select(JavaText.ParseInt)];
        int? above = run.Arguments.Int("above");
        return MaintenanceRun.ChangeAsync(run, Program, context => new BrokerRemoval(context, ids, above).RunAsync());
    }

    private static int Report(ToolRun run, ToolException error) => run.Fail($"{Program}: {OutputWriter.Escape(error.Message)}");
}
