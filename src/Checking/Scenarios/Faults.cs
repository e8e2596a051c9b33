using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Running;
using Compat.Checking.Setup;
using Compat.Checking.Traffic;
using Compat.Platform.Processes;
using Compat.Testing;
using Compat.Testing.Cluster;
using Compat.Wire;

namespace Compat.Checking.Scenarios;

/// <summary>The fault of each scenario. A held request that is neither passed nor refused loses its connection.</summary>
internal static class Faults
{
    private const double HeldCommitIntervals = 1.5;

    private static readonly TimeSpan Hold = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan SlowCommits = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ShortestOutage = TimeSpan.FromSeconds(1);

    public static async Task RestartAsync(FaultRun run)
    {
        using ClientRequest held = await run.CatchAsync(run.IsWork);
        run.Hit($"The broker delayed the application's {held.Api} by {Wording.Seconds(Hold)}.");
        run.Stage.Application.Terminate();
        await run.Stage.DelayAsync(Hold);
        await held.PassAsync();
        await run.Supervisor.WaitForStopAsync();
        if (run.Stage.Application.StopProblem is { } problem)
        {
            run.Untested = $"A clean shutdown was not tested. {problem}";
        }
    }

    public static async Task KillBeforeOutputAsync(FaultRun run)
    {
        using ClientRequest held = await run.CatchAsync(run.IsOutput);
        held.NoteBatches("was held, without an acknowledgement");
        List<Input> inputs = [.. run.Stage.Inputs.Sent.Where(input => held.Batches.Exists(batch => batch.Inputs.Contains(input.Number)))];
        TimeSpan limit = Hold + (HeldCommitIntervals * run.Baseline.CommitInterval);
        await WaitAsync(run, limit, () => inputs.Exists(input => run.Stage.StateOf(input) == InputState.Committed));
        await run.Stage.Application.KillAsync();
        run.Hit("The application was killed, and the held Produce was discarded.");
    }

    public static async Task KillAfterCommitAsync(FaultRun run)
    {
        // Small waves give several commits also if the application commits a whole poll at once.
        int[] fatal = run.Baseline.CommitInterval > SlowCommits ? [1] : [1, 3, 7];
        run.Kills = new KillCount(Hit: 0, Planned: fatal.Length);
        for (int commit = 1; commit <= fatal[^1] && await run.WaitForReadingAsync(); commit++)
        {
            using ClientRequest? held = await run.TryCatchAsync(run.IsCommit, InputPlan.Main / fatal[^1]);
            if (held is null)
            {
                return;
            }

            if (await held.ApplyAsync() && fatal.Contains(commit))
            {
                await run.Stage.Application.KillAsync();
                run.Hit($"The application was killed directly after its {held.Api}.");
                run.Kills = run.Kills with { Hit = run.Kills.Hit + 1 };
            }

            held.Respond();
        }
    }

    public static async Task KillBeforeCommitAsync(FaultRun run)
    {
        using ClientRequest held = await run.CatchAsync(run.IsCommit);
        await run.Stage.Application.KillAsync();
        run.Hit($"The application was killed, and its {held.Api} was discarded.");
    }

    public static async Task LoseResponseAsync(FaultRun run)
    {
        using ClientRequest held = await run.CatchAsync(run.IsOutput);
        if (await held.ApplyAsync())
        {
            run.Hit("The broker appended a Produce, and closed the connection without a response.");
        }
    }

    public static async Task FailTemporarilyAsync(FaultRun run)
    {
        using ClientRequest held = await run.CatchAsync(run.IsOutput);
        await run.Stage.DelayAsync(Hold);
        run.Hit($"The broker refused one Produce with a temporary error, after {Wording.Seconds(Hold)}.");
        held.Refuse(ErrorCode.NotEnoughReplicas);
    }

    public static async Task RefuseAsync(FaultRun run)
    {
        using ClientRequest held = await run.CatchAsync(run.IsOutput);
        run.Hit("The broker refused one Produce with an error that clients do not retry.");
        held.Refuse(ErrorCode.TopicAuthorizationFailed);
    }

    public static Task RebalanceAsync(FaultRun run) => run.SendSlowlyAsync(JoinAndLeaveAsync(run));

    public static async Task EvictAsync(FaultRun run)
    {
        using ClientRequest held = await run.CatchAsync(run.HasOffsets);
        string group = held.Offsets[0].Group;
        int assignments = run.Stage.Traffic.Profile.AssignmentsIn(group);
        if (await run.Stage.Members.RemoveAllAsync(group) > 0)
        {
            run.Hit($"The application was removed from group {group} just before its {held.Api}, as after a long pause.");
        }

        await held.PassAsync();

        // A consumer may work on until its next heartbeat. The closing waves must come after that.
        await run.Supervisor.WaitAsync(
            "a new join", run.Baseline.Settle, () => run.Stage.Traffic.Profile.AssignmentsIn(group) > assignments);
    }

    public static async Task PoisonAsync(FaultRun run)
    {
        List<Input> poison = await run.Stage.Inputs.SendWithPoisonAsync(InputPlan.Main);
        if (await run.WaitForFetchAsync(poison))
        {
            run.Hit($"The inputs included {Wording.Count(poison.Count, "poison record")}.");
        }
    }

    public static async Task OutageAsync(FaultRun run)
    {
        Stage stage = run.Stage;
        TimeSpan start = stage.Timeline.Now;
        stage.Timeline.Add(StepKind.Fault, "The command of --outage was started.");
        await run.SendSlowlyAsync(stage.Commands.RunAsync("--outage", stage.Options.Outage!));
        if (stage.Timeline.Now - start < ShortestOutage)
        {
            throw new CheckException("The command of --outage ended at once. It must stop the database, wait, and start it again.");
        }

        if (stage.Inputs.Sent.Skip(InputPlan.WarmUp).Any(stage.Traffic.Fetches.HasFetched))
        {
            run.Hit("The command of --outage ended.");
        }
    }

    public static async Task FailOverAsync(FaultRun run)
    {
        TestKafka kafka = run.Stage.Kafka;
        using ClientRequest held = await run.CatchAsync(run.IsWork);
        await held.ApplyAsync();
        KafkaBroker broker = kafka.Broker(held.Broker);
        Task killed = broker.KillAsync();
        held.Disconnect();
        run.Hit($"Broker {broker.Id} died before it responded to the application's {held.Api}.");
        await killed;
        if (!await WaitAsync(run, run.StepLimit, () => run.Stage.WrittenTopics.Append(run.Stage.Topic).All(HasLeaders)))
        {
            throw new CheckException($"The test cluster elected no new leaders within {Wording.Seconds(run.StepLimit)}.");
        }

        // It may be the only address that the application knows.
        await broker.StartAsync(run.Stage.Cancellation).WaitAsync(run.StepLimit, HostMachine.Time);
        run.Stage.Timeline.Add(StepKind.Fault, $"Other brokers took over, and broker {broker.Id} came back.");

        bool HasLeaders(string topic) => kafka.PartitionsOf(topic) == 0 || kafka.LogsOf(topic) is not null;
    }

    public static async Task AbortInputsAsync(FaultRun run)
    {
        List<Input> inputs = await run.Stage.Inputs.SendAfterAbortAsync(2 * InputPlan.Wave);
        if (await run.WaitForFetchAsync(inputs))
        {
            run.Hit($"{Wording.Count(inputs.Count, "input")} were written in an aborted transaction, and again in a committed one.");
        }
    }

    // A second real instance would compete for the application's ports.
    private static async Task JoinAndLeaveAsync(FaultRun run)
    {
        ClientProfile profile = run.Stage.Traffic.Profile;
        (string group, IRequest model) = profile.FirstJoin(run.Baseline.Client.Group);
        int assignments = profile.AssignmentsIn(group);

        // A JoinGroup blocks its connection.
        await using var client = new ClusterClient(run.Stage.Kafka);
        Func<Task> leave = await new GroupMembers(client.Requests, run.Stage.Cancellation).JoinLikeAsync(group, model);
        if (await WaitAsync(run, run.StepLimit, () => profile.AssignmentsIn(group) > assignments))
        {
            run.Hit($"A second member joined group {group}, and the partitions were assigned again.");
        }

        await run.Stage.DelayAsync(Hold);
        assignments = profile.AssignmentsIn(group);
        await leave();
        run.Stage.Timeline.Add(StepKind.Fault, "The second member left.");
        await WaitAsync(run, run.Baseline.Settle, () => profile.AssignmentsIn(group) > assignments);
    }

    /// <summary>Unlike the supervisor's waits, it does not restart the application.</summary>
    private static async Task<bool> WaitAsync(FaultRun run, TimeSpan limit, Func<bool> condition)
    {
        TimeSpan deadline = run.Stage.Timeline.Now + limit;
        while (!condition() && run.Stage.Timeline.Now < deadline)
        {
            await run.Stage.DelayAsync(Poll);
        }

        return condition();
    }
}
