using Compat.Client.Admin;
using Compat.Tools.Framework;
using static Compat.Tools.Groups.GroupColumns;

namespace Compat.Tools.Groups;

/// <summary>kafka-share-groups.</summary>
internal static class ShareGroupsTool
{
    public static Command Declare() => new(Dialect.Jopt, "Lists, describes and deletes share groups, and resets their start offsets.", RunAsync)
    {
        Options = GroupOptions.Declare(GroupKind.Share),
        DescribeParseError = ToolException.Uncaught,
        OnFailure = (run, error) => GroupSession.ReportFailure(run, error, GroupView.Share),
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        Check(arguments);
        GroupSession session = await GroupSession.OpenAsync(run, GroupKind.Share);
        if (arguments.Has("delete"))
        {
            GroupDeletion.Print(session, await GroupDeletion.DeleteAsync(session));
        }
        else if (arguments.Has("list"))
        {
            await session.PrintListAsync();
        }
        else if (arguments.Has("describe"))
        {
            await DescribeAsync(session);
        }
        else if (arguments.Has("reset-offsets"))
        {
            await GroupReset.RunAsync(session);
        }
        else
        {
            await OffsetDeletion.DeleteShareStateAsync(session);
        }

        return session.ExitCode;
    }

    private static void Check(ParsedArguments arguments)
    {
        GroupOptions.CheckViews(arguments);
        UsageException.ThrowIf(arguments.Count("delete", "topic") == 2, "Option [delete] does not take the option: [topic]");
        UsageException.ThrowIf(arguments.Has("delete-offsets") && arguments.Count("group", "topic") < 2, "Option [delete-offsets] takes the following options: [group], [topic]");
        GroupOptions.CheckMode(arguments, isRequired: true);
        UsageException.ThrowIf(arguments.Has("reset-offsets") && !arguments.Has("group"), "Option [reset-offsets] takes the option: [group]");
        GroupOptions.RequireOne(arguments, "reset-offsets", "all-topics", "from-file", "topic");
        GroupOptions.RequireOne(arguments, "reset-offsets", Array.FindAll(ResetScenario.Names, arguments.Declares));
        GroupOptions.CheckActions(arguments, GroupKind.Share, GroupOptions.Actions, "--list, --describe, --delete, --reset-offsets, --delete-offsets.");
    }

    private static async Task DescribeAsync(GroupSession session)
    {
        ParsedArguments arguments = session.Arguments;
        bool isVerbose = arguments.Has("verbose"), showsOffsets = arguments.Count("members", "state") == 0;
        List<GroupView> groups = await session.DescribeAsync();
        foreach (GroupView group in showsOffsets ? await session.WithOffsetsAsync(groups) : groups)
        {
            Table table = showsOffsets ? OffsetsOf(group, isVerbose) : arguments.Has("members") ? MembersOf(group, isVerbose) : StateOf(session, group, isVerbose);
            if (!showsOffsets)
            {
                session.PrintStateNote(group);
            }

            if (table.Count > 0)
            {
                session.Run.Print(table);
            }
            else if (showsOffsets)
            {
                session.Run.Out.WriteLine($"\nShare group '{group.Id}' has no offset information.");
            }
        }
    }

    private static Table OffsetsOf(GroupView group, bool isVerbose)
    {
        Column[] columns = [Name("GROUP"), Name("TOPIC"), Partition, .. If(isVerbose, Column.Fixed("LEADER-EPOCH", 13)), Column.Fixed("START-OFFSET", 13), Number("LAG")];
        var table = new Table(TableLayout.Padded, columns) { StartsWithEmptyLine = true };
        foreach (OffsetView each in group.Offsets.OrderBy(offset => offset.Partition.Topic, StringComparer.Ordinal).ThenBy(offset => offset.Partition.Partition))
        {
            table.Add([group.Id, each.Partition.Topic, each.Partition.Partition, .. If<object?>(isVerbose, [each.LeaderEpoch]), each.Offset < 0 ? null : each.Offset, each.Lag]);
        }

        return table;
    }

    private static Table MembersOf(GroupView group, bool isVerbose)
    {
        Column[] columns =
        [
            Name("GROUP"), Name("CONSUMER-ID"), Name("HOST"), Name("CLIENT-ID"), Column.Fixed("#PARTITIONS", 12), .. If(isVerbose, Column.Fixed("MEMBER-EPOCH", 13)), Name("ASSIGNMENT"),
        ];
        var table = new Table(TableLayout.Padded, columns) { StartsWithEmptyLine = true };
        foreach (MemberView member in group.Members.OrderBy(member => member.MemberId, StringComparer.Ordinal))
        {
            table.Add([group.Id, member.MemberId, member.Host, member.ClientId, member.Assignment.Count, .. If<object?>(isVerbose, [member.Epoch]), Assignment(member.Assignment, none: "")]);
        }

        return table;
    }

    private static Table StateOf(GroupSession session, GroupView group, bool isVerbose)
    {
        Column[] columns = [Name("GROUP"), Coordinator, Name("STATE"), .. If(isVerbose, Column.Fixed("GROUP-EPOCH", 12), Column.Fixed("ASSIGNMENT-EPOCH", 17)), Number("#MEMBERS")];
        var table = new Table(TableLayout.Padded, columns) { StartsWithEmptyLine = true };
        table.Add([group.Id, session.CoordinatorOf(group), group.State, .. If<object?>(isVerbose, group.Epoch, group.AssignmentEpoch), group.Members.Count]);
        return table;
    }
}
