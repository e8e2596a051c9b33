using Compat.Client.Cluster;
using Compat.Operations.Maintenance;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Maintenance;

/// <summary>What the commands that keep a running cluster share: their options, their output and their errors.</summary>
internal static class MaintenanceRun
{
    private const string NoThrottle = "off";

    public static Option DryRun() => Option.Flag("dry-run", "print the plan, and change nothing");

    public static Option Throttle() =>
        Option.Value("throttle", "SIZE", $"the most that a broker sends or receives in a second for moving replicas, or {NoThrottle}").Default("50MB");

    /// <summary>Connects, and runs an operation.</summary>
    /// <param name="run">The call.</param>
    /// <param name="program">The command's name in messages.</param>
    /// <param name="operation">Returns the exit code.</param>
    /// <param name="servers">The cluster's address if the arguments have none.</param>
    /// <param name="isOutputTaken">Whether standard output carries a file.</param>
    public static async Task<int> RunAsync(ToolRun run, string program, Func<MaintenanceContext, Task<int>> operation, string? servers = null, bool isOutputTaken = false)
    {
        bool isDryRun = run.Arguments.Has("dry-run");
        bool hasThrottle = run.Arguments.Declares("throttle") && run.Arguments.Text("throttle") != NoThrottle;
        long? throttle = hasThrottle ? SizeOption.Read(run.Arguments, "throttle") : null;
        Dictionary<string, string> properties = run.OwnCommandProperties();
        if (servers is not null)
        {
            properties["bootstrap.servers"] = servers;
        }

        KafkaClient client = await run.ConnectAsync(properties, failure: null);
        OutputWriter output = isOutputTaken ? run.Error : run.Out;
        try
        {
            await client.ConnectAsync(run.Interrupted);
            int exitCode = await operation(new MaintenanceContext(client, Print, Report, run.Interrupted) { IsDryRun = isDryRun, Throttle = throttle });
            if (isDryRun)
            {
                Print("This dry run has changed nothing.");
            }

            return exitCode;
        }
        catch (Exception e) when (e is MaintenanceException or KafkaException or WireFormatException)
        {
            throw new ToolException(e.Message);
        }

        void Print(string line)
        {
            output.WriteLine(OutputWriter.Escape(line));
            output.Flush();
        }

        void Report(string line) => run.Error.WriteLine($"{program}: {OutputWriter.Escape(line)}");
    }

    /// <summary>The same for an operation that succeeds unless it throws, and that goes on in the cluster after Ctrl+C.</summary>
    public static Task<int> ChangeAsync(ToolRun run, string program, Func<MaintenanceContext, Task> operation)
    {
        run.InterruptNotice = $"{program}: interrupted. Moves that have begun go on. Run the same command again to finish, and to remove their throttle.";
        return RunAsync(run, program, async context =>
        {
            await operation(context);
            return 0;
        });
    }
}
