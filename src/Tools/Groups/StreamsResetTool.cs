using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Operations.Offsets;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Groups;

/// <summary>kafka-streams-application-reset.</summary>
internal sealed class StreamsResetTool(ToolRun run, KafkaClient client, string application)
{
    private readonly List<string> _inputs = ListOf(run, "input-topics");
    private readonly List<string> _intermediates = ListOf(run, "intermediate-topics");
    private readonly bool _isDryRun = run.Arguments.Has("dry-run");

    public static Command Declare() => new(Dialect.Jopt, "Resets the offsets of a Kafka Streams application and deletes its internal topics. It acts unless --dry-run is given.", RunAsync)
    {
        RunsWithoutArguments = true,
        Options =
        [
            Option.Value("application-id", "GROUP", "the application.id").Required(byParser: true),
            Connection.BootstrapServer().Default("localhost:9092"),
            Connection.CommandConfig(),
            Connection.OldCommandConfig("config-file"),
            Option.Value("input-topics", "TOPIC", "topics whose offsets are reset, separated by commas; to the start unless another option says where").Repeated(),
            Option.Value("intermediate-topics", "TOPIC", "deprecated: topics whose offsets move to the end, separated by commas").Repeated(),
            Option.Value("internal-topics", "TOPIC", "delete only these internal topics, separated by commas").Repeated(),
            .. ResetScenario.Options(),
            .. ResetScenario.RelativeOptions(),
            Option.Flag("dry-run", "print the new offsets and the topics to delete, without changing them"),
            Option.Flag("force", "remove the group's members first, even with --dry-run"),
            Option.Removed("execute", "leave it out"),
            Option.Removed("bootstrap-servers", "use --bootstrap-server"),
            Connection.ZooKeeper(),
        ],
        OnFailure = (run, error) => run.Fail($"ERROR: {error.WithClass}"),
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ResetScenario.CheckAtMostOne(run.Arguments);
        var scenario = new ResetScenario(run, hasSeveralGroups: false);
        return await new StreamsResetTool(run, await run.ConnectAsync(), run.Arguments.Text("application-id")!).ResetAsync(scenario);
    }

    private static List<string> ListOf(ToolRun run, string option) => [.. run.Arguments.All(option).SelectMany(list => list.Split(',', StringSplitOptions.RemoveEmptyEntries)).Distinct()];

    private static string Bracketed(IEnumerable<string> items) => $"[{string.Join(", ", items)}]";

    private async Task<int> ResetAsync(ResetScenario scenario)
    {
        await RemoveMembersAsync();
        run.Call = "listTopics";
        Dictionary<string, TopicMetadata> topics = (await client.DescribeTopicsAsync(null)).ToDictionary(topic => topic.Name);
        PrintIf(_isDryRun, "----Dry run displays the actions which will be performed when running Streams Reset Tool----");
        if (_intermediates.Count > 0)
        {
            run.Error.WriteLine("WARN: `--intermediate-topics` is deprecated and will be removed in a future release");
        }

        PrintIf(_inputs.Count + _intermediates.Count == 0, "No input or intermediate topics specified. Skipping seek.");
        PrintIf(_inputs.Count > 0, $"Reset-offsets for input topics {Bracketed(_inputs)}");
        PrintIf(_intermediates.Count > 0, $"Seek-to-end for intermediate topics {Bracketed(_intermediates)}");
        List<TopicPartition> inputs = PartitionsOf(_inputs, "input"), intermediates = PartitionsOf([.. _intermediates.Except(_inputs)], "intermediate");
        List<string> inferred = topics.Keys.Except(_inputs).Except(_intermediates).Where(IsInternal).Sorted();

        // A mistake in --internal-topics must not leave the application with reset offsets and its former state.
        CheckInternalTopics(inferred);
        if (inputs.Count + intermediates.Count > 0)
        {
            await MoveOffsetsAsync(scenario, inputs, intermediates);
        }

        await DeleteInternalTopicsAsync(inferred);
        return _inputs.Concat(_intermediates).All(topics.ContainsKey) ? 0 : 1;

        List<TopicPartition> PartitionsOf(List<string> names, string role)
        {
            List<string> missing = [.. names.Except(topics.Keys)];
            PrintIf(missing.Count > 0, $"Following {role} topics are not found, skipping them\nTopic: {string.Join("\nTopic: ", missing)}");
            return [.. names.Except(missing).SelectMany(name => topics[name].TopicPartitions())];
        }
    }

    private async Task RemoveMembersAsync()
    {
        run.Call = "describeConsumerGroups(api=FIND_COORDINATOR)";
        GroupView group = (await client.DescribeGroupsAsync([GroupView.Named(application, GroupView.Consumer)]))[0];

        // A running application with the streams protocol must not lose its topics either.
        group = group.Error == ErrorCode.GroupIdNotFound ? (await client.DescribeGroupsAsync([GroupView.Named(application, GroupView.Streams)]))[0] : group;
        if (group.Error is ErrorCode.GroupIdNotFound or ErrorCode.UnsupportedVersion || GroupSession.Checked(group).Members.Count == 0)
        {
            return;
        }

        if (!run.Arguments.Has("force"))
        {
            string members = Bracketed(group.Members.Select(member =>
                $"(memberId={member.MemberId}, groupInstanceId={member.InstanceId ?? "null"}, clientId={member.ClientId}, host={member.Host})"));
            throw new ToolException(
                $"Consumer group '{application}' is still active and has following members: {members}. Make sure to stop all running application instances before "
                    + "running the reset tool. You can use option '--force' to remove active members from the group.",
                "java.lang.IllegalStateException");
        }

        run.Out.WriteLine($"Force deleting all active members in the group: {application}");
        var request = new LeaveGroupRequest { GroupId = application };
        group.Members.ToList().ForEach(member => request.Members.Add(new() { MemberId = member.MemberId, GroupInstanceId = member.InstanceId }));
        LeaveGroupResponse response = await client.SendAsync(Destination.Group(application), client.Request(request, minVersion: 3));
        ToolException.ThrowIfError(response.ErrorCode);
        response.Members.ForEach(member => ToolException.ThrowIfError(member.ErrorCode));
    }

    private async Task MoveOffsetsAsync(ResetScenario scenario, List<TopicPartition> inputs, List<TopicPartition> intermediates)
    {
        // A partition without a committed offset is shifted from its end.
        Dictionary<TopicPartition, long> current = await client.RequireOffsetsAsync(inputs, OffsetRequests.Latest);
        (await client.CommittedOffsetsAsync(application)).ToList().ForEach(committed => current[committed.Key] = committed.Value);
        List<PartitionReset> offsets = await scenario.ResolveAsync(client, application, inputs, current);
        PrintIf(inputs.Count > 0, $"Following input topics offsets will be reset to (for consumer group {application})");
        foreach (PartitionReset each in offsets)
        {
            if (each.Requested >= each.End || each.Requested <= each.Start)
            {
                string problem = each.Requested >= each.End ? "higher than latest" : "lower than earliest";
                run.Out.WriteLine($"New offset ({each.Requested}) is {problem} offset. Value will be set to {each.Offset}");
            }

            if (each.HasNoLaterRecord)
            {
                run.Error.WriteLine($"Partition {each.Partition.Partition} from topic {each.Partition.Topic} is empty, without a committed record. Falling back to latest known offset.");
            }
        }

        offsets.ForEach(each => run.Out.WriteLine($"Topic: {each.Partition.Topic} Partition: {each.Partition.Partition} Offset: {each.Offset}"));
        PrintIf(intermediates.Count > 0, $"Following intermediate topics offsets will be reset to end (for consumer group {application})");
        intermediates.ForEach(each => run.Out.WriteLine($"Topic: {each.Topic}"));
        if (!_isDryRun)
        {
            offsets.AddRange(await OffsetReset.PlanAsync(client, new ResetTarget.Latest(), intermediates, current));
            await OffsetReset.ApplyAsync(client, GroupView.Named(application, GroupView.Consumer), offsets);
        }

        run.Out.WriteLine("Done.");
    }

    private bool IsInternal(string topic) => StreamsTopics.IsInternal(application, topic);

    private void CheckInternalTopics(List<string> inferred)
    {
        if (ListOf(run, "internal-topics").Except(inferred).Any())
        {
            throw new ToolException("Invalid topic specified in the --internal-topics option. Ensure that the topics specified are all internal topics. "
                + "Do a dry run without the --internal-topics option to see the list of all internal topics that can be deleted.");
        }
    }

    private async Task DeleteInternalTopicsAsync(List<string> inferred)
    {
        List<string> specified = ListOf(run, "internal-topics");
        List<string> topics = specified.Count > 0 ? specified : inferred;
        run.Out.WriteLine($"Deleting {(specified.Count > 0 ? "specified" : "inferred")} internal topics {Bracketed(topics)}");
        if (!_isDryRun && topics.Count > 0 && (await client.DeleteTopicsAsync(topics)).FindAll(result => result.ErrorCode != ErrorCode.None) is [_, ..] failed)
        {
            failed.ForEach(result => run.Error.WriteLine($"ERROR: deleting topic {result.Name}\n{ToolException.Of(result.ErrorCode, result.ErrorMessage).WithClass}"));
            throw new ToolException("Encountered an error deleting one or more topics", "java.lang.RuntimeException");
        }

        run.Out.WriteLine("Done.");
    }

    private void PrintIf(bool condition, string line) => run.Out.Print(condition ? $"{line}\n" : "");
}
