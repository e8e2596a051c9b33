using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Operations.Maintenance;
using Compat.Operations.Sending;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Maintenance;

/// <summary>compat cluster health.</summary>
internal static class HealthVerdict
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    public static async Task<int> RunAsync(ToolRun run)
    {
        var patience = TimeSpan.FromSeconds(run.Arguments.Int("wait", 0, int.MaxValue) ?? 0);
        int brokers = run.Arguments.Int("brokers", 1, int.MaxValue) ?? 0;
        Dictionary<string, string> properties = run.OwnCommandProperties();
        properties.TryAdd("default.api.timeout.ms", "5000");
        KafkaClient client = await run.ConnectAsync(properties, failure: null);
        long start = run.Time.GetTimestamp();
        string? reported = null;
        while (true)
        {
            (ClusterLayout? layout, List<HealthProblem> problems) = await JudgeAsync(client, brokers, run.Interrupted);
            if (problems.Count == 0 || run.Time.GetElapsedTime(start) >= patience)
            {
                Print(run, layout, problems);
                return problems.Count == 0 ? 0 : 1;
            }

            if (reported != problems[0].Message)
            {
                reported = problems[0].Message;
                run.Error.WriteLine($"compat cluster: waiting, because {OutputWriter.Escape(reported)}");
            }

            await Task.Delay(Pause, run.Time, run.Interrupted);
        }
    }

    private static async Task<(ClusterLayout? Layout, List<HealthProblem> Problems)> JudgeAsync(KafkaClient client, int brokers, CancellationToken cancellation)
    {
        ClusterLayout layout;
        try
        {
            await client.ConnectAsync(cancellation);
            layout = (await ClusterSurvey.ReadAsync(client, cancellation)).Layout;
        }
        catch (KafkaException e) when (e.Error.IsRetriable())
        {
            return (null, [new("no_answer", $"a broker does not answer ({e.Message})", "Check the address, and read the broker's log.")]);
        }
        catch (Exception e) when (e is MaintenanceException or KafkaException)
        {
            throw new ToolException(e.Message);
        }

        List<HealthProblem> problems = [.. new ClusterHealth(layout).Problems];
        if (layout.Running.Count() is var running && running < brokers)
        {
            problems.Add(new("too_few_brokers", $"{running} of {brokers} brokers run", "Start the others, and read their logs."));
        }

        return (layout, problems);
    }

    private static void Print(ToolRun run, ClusterLayout? layout, List<HealthProblem> problems)
    {
        string verdict = problems.Count > 0
            ? "The cluster is not healthy."
            : $"The cluster is healthy. It has {WritePlan.Counted(layout!.Brokers.Count, "broker")} and {WritePlan.Counted(layout.Partitions.Count, "partition")}.";
        run.Print(verdict, new() { ["kind"] = "verdict", ["healthy"] = problems.Count == 0 });
        foreach (HealthProblem problem in problems)
        {
            string partitions = problem.Partitions.Count == 0 ? "" : $": {Amounts.Names(problem.Partitions)}";
            run.Print(
                $"- {OutputWriter.Escape(problem.Message + partitions)}\n  {problem.Remedy}",
                new() { ["kind"] = "problem", ["code"] = problem.Code, ["message"] = problem.Message + partitions, ["remedy"] = problem.Remedy });
        }
    }
}
