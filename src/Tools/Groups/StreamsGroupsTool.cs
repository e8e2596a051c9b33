using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Operations.Offsets;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Groups;

/// <summary>kafka-streams-groups.</summary>
internal static class StreamsGroupsTool
{
    private const string AllInternal = "delete-all-internal-topics";
    private const string OneInternal = "delete-internal-topic";

    public static Command Declare() => new(Dialect.Jopt, "Lists, describes and deletes streams groups, and resets their offsets.", RunAsync)
    {
        Options =
        [
            .. GroupOptions.Declare(GroupKind.Streams),
            .. ResetScenario.RelativeOptions(),
            Option.Flag("topology", "with --describe, print the processors that the application has reported"),
            Option.Flag(AllInternal, "with --delete or --reset-offsets --execute, also delete the group's changelog and repartition topics"),
            Option.Value(OneInternal, "TOPIC", "with --reset-offsets --execute, also delete this changelog or repartition topic").Repeated(),
        ],
        DescribeParseError = ToolException.Uncaught,
        OnFailure = (run, error) => GroupSession.ReportFailure(run, error, GroupView.Streams),
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        Check(arguments);
        GroupSession session = await GroupSession.OpenAsync(run, GroupKind.Streams);
        if (arguments.Has("topology"))
        {
            return await StreamsDescriptions.PrintTopologiesAsync(session);
        }

        await (arguments.Has("list") ? session.PrintListAsync()
            : arguments.Has("describe") ? StreamsDescriptions.PrintAsync(session)
            : arguments.Has("reset-offsets") ? ResetAsync(session)
            : arguments.Has("delete") ? DeleteAsync(session)
            : DeleteOffsetsAsync(session));
        return session.ExitCode;
    }

    private static void Check(ParsedArguments arguments)
    {
        GroupOptions.OnlyWith(arguments, "topology", "describe");
        GroupOptions.CheckViews(arguments);
        arguments.Exclude("topology", "members", "offsets", "state");
        arguments.Exclude("input-topic", "delete");
        UsageException.ThrowIf(
            arguments.Has("delete-offsets") && (!arguments.Has("group") || arguments.Count("input-topic", "all-input-topics") == 0),
            "Option [delete-offsets] takes the [group] and one of these options: [all-input-topics], [input-topic]");
        GroupOptions.CheckMode(arguments, isRequired: true);
        GroupOptions.RequireOne(arguments, "reset-offsets", "all-groups", "group");
        GroupOptions.RequireOne(arguments, AllInternal, "delete", "reset-offsets");
        UsageException.ThrowIf(arguments.Count(AllInternal, "reset-offsets") == 2 && !arguments.Has("execute"), $"Option [{AllInternal}] takes [execute] when [reset-offsets] is used.");
        UsageException.ThrowIf(arguments.Has(OneInternal) && arguments.Count("reset-offsets", "execute") < 2, $"Option [{OneInternal}] takes [reset-offsets] when [execute] is used.");
        GroupOptions.CheckActions(arguments, GroupKind.Streams, GroupOptions.Actions, "--list, --describe, --delete, --reset-offsets, or --delete-offsets.");
        GroupOptions.CheckScope(arguments, GroupKind.Streams);
    }

    private static async Task ResetAsync(GroupSession session)
    {
        IReadOnlyList<string> named = session.Arguments.All(OneInternal);
        foreach (GroupView group in await GroupReset.RunAsync(session))
        {
            List<string> internals = StreamsTopics.InternalOf(group);
            if (named.Except(internals).FirstOrDefault() is { } other)
            {
                session.PrintError($"The topic '{other}' is not an internal topic of the group '{group.Id}'. No internal topic was deleted.");
            }
            else if (await DeleteTopicsAsync(session, session.Arguments.Has(AllInternal) ? internals : [.. named.Distinct()]) is { } error)
            {
                session.PrintError($"Deleting internal topics for group '{group.Id}' failed due to {error.WithClass}");
            }
        }
    }

    private static async Task DeleteAsync(GroupSession session)
    {
        // The topology, which names the internal topics, is deleted with its group.
        List<GroupView> groups = session.Arguments.Has(AllInternal) ? await session.DescribeAsync(allowMissing: true) : [];
        Dictionary<string, ToolException?> errors = await GroupDeletion.DeleteAsync(session);
        List<string> failures = [];
        foreach (GroupView group in groups.Where(group => errors.TryGetValue(group.Id, out ToolException? error) && error is null))
        {
            if (await DeleteTopicsAsync(session, StreamsTopics.InternalOf(group)) is { } error)
            {
                failures.Add($"* Internal topics of the streams group '{group.Id}' could not be deleted due to: {error.WithClass}");
            }
        }

        GroupDeletion.Print(session, errors);
        if (failures.Count > 0)
        {
            session.Run.Out.WriteLine($"Deletion of some associated internal topics failed:\n{string.Join('\n', failures)}");
            session.NoteFailure();
        }
    }

    /// <summary>Returns the first error.</summary>
    private static async Task<ToolException?> DeleteTopicsAsync(GroupSession session, List<string> topics)
    {
        List<DeleteTopicsResponse.DeletableTopicResult> failed = topics.Count == 0 ? [] : (await session.Client.DeleteTopicsAsync(topics)).FindAll(result => result.ErrorCode != ErrorCode.None);
        failed.ForEach(result => session.Run.Out.WriteLine($"Failed to delete internal topic: {result.Name}"));
        return failed is [var first, ..] ? ToolException.Of(first.ErrorCode, first.ErrorMessage) : null;
    }

    private static async Task DeleteOffsetsAsync(GroupSession session)
    {
        string id = session.Arguments.Text("group")!;
        TopicSelection selection = session.Arguments.Has("all-input-topics")
            ? new((await session.WithOffsetsAsync(await session.DescribeAsync(allowMissing: true))).SelectMany(StreamsTopics.InputOffsetsOf).Select(offset => offset.Partition).Sorted(), [])
            : await TopicSelection.ReadAsync(session.Client, session.Arguments.All("input-topic"));
        await OffsetDeletion.DeleteCommitsAsync(session, id, selection);
    }
}
