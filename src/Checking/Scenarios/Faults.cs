using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Running;
using Compat.Checking.Sending;
using Compat.Checking.Setup;
using Compat.Checking.Traffic;
using Compat.Platform.Processes;
using Compat.Replication.Metadata;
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
    private static readonly TimeSpan ShortestOutage = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan OutageBeforeCommit = TimeSpan.FromSeconds(2);

    // Frameworks give up after a few attempts, within about three seconds.
    private static readonly TimeSpan LongRefusal = TimeSpan.FromSeconds(10);

    public static async Task RestartAsync(FaultRun run)
    {
        using HeldRequest held = await run.CatchAsync(run.IsWork);
        run.Hit($"The application's {held.Name} was delayed by {Wording.Seconds(Hold)}.");
        run.Stage.Application.Terminate();
        do
        {
            await run.Stage.DelayAsync(Hold);
        }
        while (run.Stage.Application.ForwardStop() && run.Stage.Traffic.HasConnections);

        await held.PassAsync();
        await run.Supervisor.WaitForStopAsync();
        if (run.Stage.Application.StopProblem is { } problem)
        {
            run.Untested = $"A clean shutdown was not tested. {problem}";
        }
    }

    public static async Task KillBeforeOutputAsync(FaultRun run)
    {
        using HeldRequest held = await run.CatchAsync(run.Baseline.WorksOutOfOrder() ? run.IsOvertakenOutput : run.IsOutput);
        held.NoteWrites("was held, without an acknowledgement");
        HashSet<int> numbers = [.. held.Writes.SelectMany(write => write.Inputs)];
        TimeSpan limit = Hold + (HeldCommitIntervals * run.Baseline.CommitInterval);
        if (run.Baseline.HasOwnConsumer)
        {
            // The output may be that of the consumer, whose commit comes long after the response.
            await run.Stage.Outputs.PollAsync();
            await WaitAsync(run, limit, () => !run.Stage.Observe().Sightings.Any(seen => seen.IsPending && numbers.Contains(seen.Input)));
            limit = Hold;
        }

        await WaitAsync(run, limit, () => run.Stage.Inputs.Sent.Any(IsCommitted));
        await run.Stage.Application.KillAsync();
        run.Hit($"The application was killed, and the held {held.Name} was discarded.");

        bool IsCommitted(Input input) => numbers.Contains(input.Number) && input.State == InputState.Committed;
    }

    public static async Task KillAfterOutputAsync(FaultRun run)
    {
        using HeldRequest held = await run.CatchAsync(run.IsOutput);
        if (await held.ApplyAsync())
        {
            await run.Stage.Application.KillAsync();
            run.Hit($"The application was killed before it got the response to its {held.Name}.");
        }
    }

    public static async Task KillBeforeCommitAsync(FaultRun run)
    {
        using HeldRequest held = await run.CatchAsync(run.IsCommit);
        await run.Stage.Application.KillAsync();
        run.Hit($"The application was killed, and its {held.Name} was discarded.");
    }

    public static async Task LoseResponseAsync(FaultRun run)
    {
        using HeldRequest held = await run.CatchAsync(run.IsOutput);
        if (await held.ApplyAsync())
        {
            run.Hit($"One {held.Name} took effect, and its connection was closed without a response.");
        }
    }

    public static async Task FailTemporarilyAsync(FaultRun run)
    {
        using HeldRequest held = await run.CatchAsync(run.IsOutput);
        await run.Stage.DelayAsync(Hold);
        run.Hit($"One {held.Name} was refused with a temporary error, after {Wording.Seconds(Hold)}.");
        await held.RefuseAsync(run.Target!, Refusal.Retriable);
    }

    public static async Task RefuseAsync(FaultRun run)
    {
        using HeldRequest held = await run.CatchAsync(run.IsOutput);
        run.Hit($"One {held.Name} was refused with an error that clients do not retry.");
        await held.RefuseAsync(run.Target!, Refusal.Final);
    }

    public static async Task KeepRefusingAsync(FaultRun run)
    {
        RequestGate gate = run.Stage.Traffic.Gate;
        using HeldRequest held = await run.CatchAsync(run.IsOutput);
        gate.RefusedPlace = run.Target;
        run.Hit($"All outputs in {run.Target} were refused for the next {Wording.Seconds(LongRefusal)}.");
        await held.RefuseAsync(run.Target!, Refusal.Final);
        await run.SendSlowlyAsync(run.Stage.DelayAsync(LongRefusal));
        gate.RefusedPlace = null;
        run.Stage.Timeline.Add(StepKind.Fault, "The refusal ended.");
    }

    public static Task RebalanceAsync(FaultRun run) => run.SendSlowlyAsync(JoinAndLeaveAsync(run));

    public static async Task EvictAsync(FaultRun run)
    {
        using var held = (ClientRequest)await run.CatchAsync(run.HasOffsets);
        string group = held.Offsets[0].Group;
        int assignments = run.Stage.Traffic.Profile.AssignmentsIn(group);
        if (await run.Stage.Members.RemoveAllAsync(group) > 0)
        {
            run.Hit($"The application was removed from group {group} just before its {held.Name}, as after a long pause.");
        }

        await held.PassAsync();

        // A consumer may work on until its next heartbeat. The closing waves must come after that.
        await run.Supervisor.WaitAsync(
            "a new join", run.Baseline.Settle, () => run.Stage.Traffic.Profile.AssignmentsIn(group) > assignments);
    }

    public static async Task PoisonAsync(FaultRun run)
    {
        List<Input> poison = await ((TopicInputs)run.Stage.Inputs).SendWithPoisonAsync(run.MainCount);
        if (await run.WaitForFetchAsync(poison))
        {
            run.Hit($"The inputs included {Wording.Count(poison.Count, "poison record")}.");
        }
    }

    public static Task OutageAsync(FaultRun run) => run.SendSlowlyAsync(RunOutageAsync(run));

    public static async Task KillInOutageAsync(FaultRun run)
    {
        await PeriodicCommitKills.ApproachAsync(run, OutageBeforeCommit);
        Task outage = RunOutageAsync(run);
        await run.SendSlowlyAsync(Task.WhenAny(outage, run.Stage.DelayAsync(OutageBeforeCommit + Hold)));
        if (outage.IsCompleted)
        {
            run.SkipReason = $"it needs an outage of more than {Wording.Seconds(OutageBeforeCommit + Hold)}";
            await outage;
            return;
        }

        await run.Stage.Application.KillAsync();
        run.Stage.Timeline.Add(StepKind.Fault, "The application was killed.");
        await run.SendSlowlyAsync(outage);
    }

    public static async Task FailOverAsync(FaultRun run)
    {
        TestKafka kafka = run.Stage.Kafka;
        using var held = (ClientRequest)await run.CatchAsync(run.IsBrokerWork);
        await held.ApplyAsync();
        KafkaBroker broker = kafka.Broker(held.Broker);
        Task killed = broker.KillAsync();
        held.Disconnect();
        run.Hit($"Broker {broker.Id} died before it responded to the application's {held.Name}.");
        await killed;
        if (!await WaitAsync(run, run.StepLimit, () => run.Stage.Client.Writes.Append(run.Stage.Topic).All(HasLeaders)))
        {
            throw new CheckException($"The test cluster elected no new leaders within {Wording.Seconds(run.StepLimit)}.");
        }

        // It may be the only address that the application knows.
        await broker.StartAsync(run.Stage.Cancellation).WaitAsync(run.StepLimit, HostMachine.Time);
        run.Stage.Timeline.Add(StepKind.Fault, $"Other brokers took over, and broker {broker.Id} came back.");

        // A partition with one replica has no leader until its broker is back.
        bool HasLeaders(string name) => !kafka.Client.Image.Topics.TryGet(name, out TopicImage? topic)
            || topic.Partitions.Index().All(each => each.Item.Replicas.Length == 1 || kafka.LeaderReplicaOf(topic, each.Index) is not null);
    }

    public static async Task AbortInputsAsync(FaultRun run)
    {
        List<Input> inputs = await ((TopicInputs)run.Stage.Inputs).SendAfterAbortAsync(2 * InputPlan.Wave);
        if (await run.WaitForFetchAsync(inputs))
        {
            run.Hit($"{Wording.Count(inputs.Count, "input")} were written in an aborted transaction, and again in a committed one.");
        }
    }

    public static int CountMainArrivals(FaultRun run) => run.Stage.Inputs.Sent.Skip(InputPlan.WarmUp).Count(input => input.HasArrived);

    private static async Task RunOutageAsync(FaultRun run)
    {
        Stage stage = run.Stage;
        TimeSpan start = stage.Timeline.Now;
        stage.Timeline.Add(StepKind.Fault, "The command of --outage was started.");
        await stage.Commands.RunAsync("--outage", stage.Options.Outage!);
        if (stage.Timeline.Now - start < ShortestOutage)
        {
            throw new CheckException("The command of --outage ended at once. It must stop the database, wait, and start it again.");
        }

        // A request may get no response until the outage is over.
        if (stage.Options.HasRequests || CountMainArrivals(run) > 0)
        {
            run.Hit("The command of --outage ended.");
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
    public static async Task<bool> WaitAsync(FaultRun run, TimeSpan limit, Func<bool> condition)
    {
        TimeSpan deadline = run.Stage.Timeline.Now + limit;
        while (!condition() && run.Stage.Timeline.Now < deadline)
        {
            await run.Stage.DelayAsync(Poll);
        }

        return condition();
    }
}
