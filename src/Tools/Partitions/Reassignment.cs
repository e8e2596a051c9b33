using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;
using Broker = Compat.Wire.Messages.DescribeClusterResponse.DescribeClusterBroker;
using Ongoing = Compat.Wire.Messages.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;

namespace Compat.Tools.Partitions;

/// <summary>The actions of kafka-reassign-partitions.</summary>
internal sealed class Reassignment(ToolRun run, KafkaClient client)
{
    private readonly ReassignmentRequests _requests = new(run, client);

    public async Task ListAsync()
    {
        Dictionary<TopicPartition, Ongoing> ongoing = await _requests.ListAsync();
        run.Out.WriteLine(ongoing.Count == 0 ? "No partition reassignments found." : "Current partition reassignments:");
        foreach (TopicPartition partition in ongoing.Keys.Sorted())
        {
            Ongoing state = ongoing[partition];
            run.Print(
                $"{partition}:{Part("replicas", state.Replicas)}{Part("adding", state.AddingReplicas)}{Part("removing", state.RemovingReplicas)}",
                new()
                {
                    ["topic"] = partition.Topic,
                    ["partition"] = partition.Partition,
                    ["replicas"] = state.Replicas,
                    ["adding"] = state.AddingReplicas,
                    ["removing"] = state.RemovingReplicas,
                });
        }

        static string Part(string name, List<int> brokers) => brokers.Count == 0 ? "" : $" {name}: {string.Join(',', brokers)}.";
    }

    public async Task GenerateAsync()
    {
        List<int> ids = [.. run.Arguments.Text("broker-list")!.TrimEnd(',').Split(',', StringSplitOptions.TrimEntries).Select(JavaText.ParseInt)];
        JsonFile.RefuseDuplicates(ids.Select(id => $"{id}"), "Broker list contains duplicate entries: [{0}]");
        List<string> topics = JsonFile.ReadList(run, "topics-to-move-json-file", "topics")?.ConvertAll(entry => entry.Get("topic").AsText()) ?? [];
        JsonFile.RefuseDuplicates(topics, "List of topics to reassign contains duplicate entries: [{0}]");
        Dictionary<TopicPartition, List<int>> replicas = await _requests.ReplicasAsync(topics, mustExist: true);
        List<Broker> brokers = (await run.DescribeNodesAsync(client)).Brokers;
        List<Assignment> current = await CurrentAsync(replicas.Keys.Sorted(), replicas, brokers);
        List<Assignment> proposed = ReplicaProposal.Of(
            current, brokers.FindAll(broker => ids.Contains(broker.BrokerId)), usesRacks: !run.Arguments.Has("disable-rack-aware"), run.Context.CreateRandom());
        if (ids.Except(brokers.Select(broker => broker.BrokerId)).ToList() is [_, ..] absent)
        {
            run.Warn($"The proposal leaves out brokers that are not running: {string.Join(',', absent)}");
        }

        run.Print(
            $"Current partition replica assignment\n{TextOf(current)}\n\nProposed partition reassignment configuration\n{TextOf(proposed)}",
            new() { ["current"] = Assignment.ToJson(current), ["proposed"] = Assignment.ToJson(proposed) });
    }

    public async Task ExecuteAsync()
    {
        List<Assignment> plan = Assignment.ReadPlan(run);
        Assignment.Check(plan);
        Dictionary<TopicPartition, Ongoing> ongoing = await _requests.ListAsync();
        if (ongoing.Count > 0 && !run.Arguments.Has("additional"))
        {
            throw new ToolException(
                "Cannot execute because there is an existing partition assignment.  Use --additional to override this and create a new partition assignment in addition to "
                    + "the existing one. The --additional flag can also be used to change the throttle by resubmitting the current reassignment.",
                ToolException.Terse);
        }

        List<Broker> brokers = (await run.DescribeNodesAsync(client)).Brokers;
        if (plan.SelectMany(each => each.Replicas).Except(brokers.Select(broker => broker.BrokerId)).ToList() is [var unknown, ..])
        {
            throw new ToolException($"Unknown broker id {unknown}");
        }

        Dictionary<TopicPartition, List<int>> replicas = await _requests.ReplicasAsync(plan.Select(each => each.Partition.Topic), mustExist: true);
        if (plan.FindAll(each => !replicas.ContainsKey(each.Partition)) is [_, ..] missing)
        {
            throw ToolException.Of(ErrorCode.UnknownTopicOrPartition, $"Unable to find partition: {string.Join(", ", missing.Select(each => each.Partition.ToString()))}");
        }

        List<Assignment> current = await CurrentAsync(plan.ConvertAll(each => each.Partition), replicas, brokers);
        run.Print(
            $"Current partition replica assignment\n\n{TextOf(current)}\n\nSave this to use as the --reassignment-json-file option during rollback",
            new() { ["current"] = Assignment.ToJson(current) });
        await Throttles.SetAsync(run, client, plan, current, ongoing);
        if (await _requests.AlterAsync(plan, cancel: false, mayChangeFactor: !run.Arguments.Has("disallow-replication-factor-change")) is [_, ..] errors)
        {
            throw new ToolException($"Error reassigning partition(s):\n{string.Join('\n', errors)}", ToolException.Terse);
        }

        run.Out.WriteLine($"Successfully started partition reassignment{Plural(plan.Count)} for {NamesOf(plan)}");
        await _requests.MoveAsync([.. plan.SelectMany(each => each.Moves)]);
    }

    /// <summary>Returns the exit code. Strict mode fails if the cluster has come to rest in another state than the plan's.</summary>
    public async Task<int> VerifyAsync()
    {
        List<Assignment> plan = Assignment.ReadPlan(run);
        Dictionary<TopicPartition, Ongoing> ongoing = await _requests.ListAsync();
        Dictionary<TopicPartition, List<int>> replicas = await _requests.ReplicasAsync(plan.Select(each => each.Partition.Topic), mustExist: false);
        List<string> states = [];
        run.Out.WriteLine("Status of partition reassignment:");
        foreach ((TopicPartition partition, List<int> target, _) in plan)
        {
            List<int> actual = replicas.GetValueOrDefault(partition) ?? [];
            Report(partition, broker: null, ongoing.ContainsKey(partition) ? ("inProgress", $"Reassignment of partition {partition} is still in progress.")
                : actual.SequenceEqual(target) ? ("completed", $"Reassignment of partition {partition} is completed.")
                : ("different", $"There is no active reassignment of partition {partition}, but replica set is {string.Join(',', actual)} rather than {string.Join(',', target)}."));
        }

        List<ReplicaMove> moves = [.. plan.SelectMany(each => each.Moves)];
        run.Out.Print(moves.Count == 0 ? "\n" : "");
        foreach (ReplicaMove move in moves)
        {
            Report(move.Partition, move.Broker, await StateOfAsync(move));
        }

        if (ongoing.Count == 0 && !states.Exists(state => state is "inProgress" or "missing"))
        {
            await Throttles.ClearAsync(run, client, plan);
        }

        return states.Contains("different") ? run.LenientExitCode : 0;

        void Report(TopicPartition partition, int? broker, (string Name, string Text) state)
        {
            states.Add(state.Name);
            run.Print(state.Text, new() { ["topic"] = partition.Topic, ["partition"] = partition.Partition, ["broker"] = broker, ["state"] = state.Name });
        }
    }

    public async Task CancelAsync()
    {
        List<Assignment> plan = Assignment.ReadPlan(run);
        Dictionary<TopicPartition, Ongoing> ongoing = await _requests.ListAsync();
        List<Assignment> active = plan.FindAll(each => ongoing.ContainsKey(each.Partition));
        if (active.Count > 0 && await _requests.AlterAsync(active, cancel: true) is [_, ..] errors)
        {
            throw new ToolException($"Error cancelling partition reassignment{Plural(errors.Count)} for:\n{string.Join('\n', errors)}", ToolException.Terse);
        }

        active.ForEach(each => run.Print(text: null, new() { ["topic"] = each.Partition.Topic, ["partition"] = each.Partition.Partition }));
        run.Out.WriteLine(active.Count == 0
            ? "None of the specified partition reassignments are active."
            : $"Successfully cancelled partition reassignment{Plural(active.Count)} for: {NamesOf(active)}");

        // A move to the current directory cancels the one in progress.
        List<ReplicaMove> back = [];
        foreach (ReplicaMove move in plan.SelectMany(each => each.Moves))
        {
            if (await _requests.DirectoryAsync(move.Partition, move.Broker, future: true) is not null && await _requests.DirectoryAsync(move.Partition, move.Broker) is { } current)
            {
                back.Add(move with { Directory = current });
            }
        }

        run.Out.Print(back.Count == 0 ? "None of the specified partition moves are active." : "");
        await _requests.MoveAsync(back);
        await Throttles.ClearAsync(run, client, plan);
    }

    private static string Plural(int count) => count == 1 ? "" : "s";

    private static string NamesOf(List<Assignment> plan) => string.Join(',', plan.Select(each => each.Partition.ToString()));

    private static string TextOf(List<Assignment> plan) => Table.ToJson(Assignment.ToJson(plan));

    private async Task<(string Name, string Text)> StateOfAsync(ReplicaMove move)
    {
        (TopicPartition partition, int broker, string target) = move;
        return (await _requests.DirectoryAsync(partition, broker), await _requests.DirectoryAsync(partition, broker, future: true)) switch
        {
            (null, null) => ("missing", $"Partition {partition} cannot be found in any live log directory on broker {broker}."),
            (null, _) => ("missing", $"Partition {partition} is not found in any live log dir on broker {broker}. There is likely an offline log directory on the broker."),
            (var current, null) when current == target => ("completed", $"Reassignment of replica {move} completed successfully."),
            (var current, null) => ("different", $"Partition {partition} on broker {broker} is not being moved from log dir {current} to {target}."),
            (_, var future) when future == target => ("inProgress", $"Reassignment of replica {move} is still in progress."),
            (_, var future) => ("inProgress", $"Partition {partition} on broker {broker} is being moved to log dir {future} instead of {target}."),
        };
    }

    /// <summary>The replicas with their directories. A broker that is down cannot name its directory.</summary>
    private async Task<List<Assignment>> CurrentAsync(List<TopicPartition> partitions, Dictionary<TopicPartition, List<int>> replicas, List<Broker> running)
    {
        List<Assignment> current = partitions.ConvertAll(partition => new Assignment(partition, replicas[partition], []));
        foreach (Assignment each in current)
        {
            foreach (int id in each.Replicas)
            {
                each.Directories.Add((running.Exists(broker => broker.BrokerId == id) ? await _requests.DirectoryAsync(each.Partition, id) : null) ?? Assignment.AnyDirectory);
            }
        }

        return current;
    }
}
