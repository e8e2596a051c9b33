using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Text.Patterns;
using Compat.Tools.Framework;
using Compat.Wire;
using static Compat.Tools.Groups.GroupColumns;

namespace Compat.Tools.Groups;

/// <summary>kafka-consumer-groups.</summary>
internal static class ConsumerGroupsTool
{
    public static Command Declare() => new(Dialect.Jopt, "Lists, describes and deletes consumer groups, and resets their offsets.", RunAsync)
    {
        Options =
        [
            .. GroupOptions.Declare(GroupKind.Consumer),
            .. ResetScenario.RelativeOptions(),
            Option.OptionalValue("type", "TYPES", "with --list, add the type and optionally keep only these").Suggests("classic", "consumer"),
            Option.Value("validate-regex", "PATTERN", "check the RE2 syntax of a subscription pattern; needs no server"),
            Connection.ZooKeeper(),
            Option.Removed("new-consumer", "leave it out"),
        ],
        DescribeParseError = ToolException.Uncaught,
        OnFailure = (run, error) => GroupSession.ReportFailure(run, error, GroupView.Consumer),
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        Check(run);
        if (arguments.Text("validate-regex") is { } pattern)
        {
            bool isValid = UserPattern.TryParse(pattern, PatternDialect.Re2, out _, out string? error);
            run.Print($"The regular expression `{pattern}` is {(isValid ? "valid" : $"invalid: {error}")}.", new() { ["pattern"] = pattern, ["valid"] = isValid, ["error"] = error });
            return isValid ? 0 : run.LenientExitCode;
        }

        GroupSession session = await GroupSession.OpenAsync(run, GroupKind.Consumer);
        if (arguments.Has("delete"))
        {
            GroupDeletion.Print(session, await GroupDeletion.DeleteAsync(session));
        }
        else if (arguments.Has("list"))
        {
            await ListAsync(session);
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
            var topics = await TopicSelection.ReadAsync(session.Client, arguments.All("topic"));
            await OffsetDeletion.DeleteCommitsAsync(session, arguments.Text("group")!, topics);
        }

        return session.ExitCode;
    }

    private static void Check(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        GroupOptions.OnlyWith(arguments, "type", "list");
        GroupOptions.CheckViews(arguments, needsServer: !arguments.Has("validate-regex"));
        UsageException.ThrowIf(arguments.Count("delete", "topic") == 2, "The consumer does not support topic-specific offset deletion from a consumer group.");
        UsageException.ThrowIf(arguments.Has("delete-offsets") && arguments.Count("group", "topic") < 2, "Option [delete-offsets] takes the following options: [topic], [group]");
        GroupOptions.CheckMode(arguments, isRequired: false);
        if (arguments.Has("reset-offsets") && arguments.Count("execute", "dry-run") == 0)
        {
            run.Error.WriteLine("WARN: No action will be performed as the --execute option is missing. The offsets stay unchanged. "
                + "Add --execute to apply the reset, or --dry-run to preview it without this warning.");
        }

        GroupOptions.RequireOne(arguments, "reset-offsets", "all-groups", "group");
        GroupOptions.CheckActions(
            arguments, GroupKind.Consumer, [.. GroupOptions.Actions, "validate-regex"], "--list, --describe, --delete, --reset-offsets, --delete-offsets, --validate-regex");
        GroupOptions.CheckScope(arguments, GroupKind.Consumer);
    }

    private static async Task ListAsync(GroupSession session)
    {
        string[] types = GroupOptions.Filter(session.Arguments, "type", ["Consumer", "Classic"], "types", "types");
        (bool hasType, bool hasState) = (session.Arguments.Has("type") || session.Run.IsJson, session.Arguments.Has("state") || session.Run.IsJson);
        var table = new Table(
            hasType || hasState ? TableLayout.FullyPadded : TableLayout.List,
            [new Column("GROUP", 25) { Margin = 10 }, .. If(hasType, Column.Fixed("TYPE", 20)), .. If(hasState, Column.Fixed("STATE", 20))]);
        foreach (GroupView group in (await session.ListAsync()).Where(group => GroupOptions.Matches(types, group.Type)))
        {
            table.Add([group.Id, .. If(hasType, GroupKind.Title(group.Type)), .. If(hasState, group.State)]);
        }

        session.Run.Print(table);
    }

    private static async Task DescribeAsync(GroupSession session)
    {
        ParsedArguments arguments = session.Arguments;
        bool isVerbose = arguments.Has("verbose"), showsOffsets = arguments.Count("members", "state") == 0;
        List<GroupView> groups = await session.DescribeAsync();
        groups = showsOffsets ? await session.WithOffsetsAsync(groups) : groups;
        Dictionary<TopicPartition, long> ends = showsOffsets ? await session.Client.FindOffsetsAsync([.. groups.SelectMany(PartitionsOf)], OffsetRequests.Latest) : [];
        foreach (GroupView group in groups)
        {
            session.PrintStateNote(group);
            Table table = showsOffsets ? OffsetsOf(group, ends, isVerbose) : arguments.Has("members") ? MembersOf(group, isVerbose) : StateOf(session, group, isVerbose);
            if (table.Count > 0 || !showsOffsets)
            {
                session.Run.Print(table);
            }
        }
    }

    /// <summary>The assigned partitions, first those of the member with the most, and then the others that have offsets.</summary>
    private static IEnumerable<TopicPartition> PartitionsOf(GroupView group) => group.Members.Select(member => member.Assignment.Sorted()).Where(assigned => assigned.Count > 0)
        .OrderByDescending(assigned => assigned.Count).ThenBy(assigned => assigned[0].Topic, StringComparer.Ordinal).ThenBy(assigned => assigned[0].Partition)
        .SelectMany(assigned => assigned).Union(group.Offsets.Select(offset => offset.Partition).Sorted());

    private static Table OffsetsOf(GroupView group, Dictionary<TopicPartition, long> ends, bool isVerbose)
    {
        Column[] columns =
        [
            Name("GROUP"), Name("TOPIC"), Partition, .. If(isVerbose, Number("LEADER-EPOCH")), Number("CURRENT-OFFSET"), Number("LOG-END-OFFSET"), Number("LAG"),
            Name("CONSUMER-ID"), Name("HOST"), Name("CLIENT-ID"),
        ];
        var table = new Table(TableLayout.Padded, columns) { StartsWithEmptyLine = true };
        Dictionary<TopicPartition, OffsetView> offsets = group.Offsets.ToDictionary(offset => offset.Partition);
        Dictionary<TopicPartition, MemberView> owners = OwnersOf(group);
        foreach (TopicPartition each in PartitionsOf(group))
        {
            (OffsetView? offset, MemberView? owner, long? end) = (offsets.GetValueOrDefault(each), owners.GetValueOrDefault(each), ends.Find(each));
            table.Add([group.Id, each.Topic, each.Partition, .. If<object?>(isVerbose, [offset?.LeaderEpoch]), offset?.Offset, end, end - offset?.Offset, owner?.MemberId, owner?.Host, owner?.ClientId]);
        }

        return table;
    }

    private static Dictionary<TopicPartition, MemberView> OwnersOf(GroupView group)
    {
        Dictionary<TopicPartition, MemberView> owners = [];
        group.Members.ToList().ForEach(member => member.Assignment.ToList().ForEach(partition => owners[partition] = member));
        return owners;
    }

    private static Table MembersOf(GroupView group, bool isVerbose)
    {
        bool hasInstances = group.Members.Any(member => member.InstanceId is not null);
        bool isMigrating = isVerbose && group.Members.Any(member => member.IsUpgraded == true) && group.Members.Any(member => member.IsUpgraded == false);
        Column[] columns =
        [
            Name("GROUP"), Name("CONSUMER-ID"), .. If(hasInstances, Name("GROUP-INSTANCE-ID")), Name("HOST"), Name("CLIENT-ID"), Column.Fixed("#PARTITIONS", isVerbose ? 15 : 16),
            .. If(isVerbose, Number("CURRENT-EPOCH"), new Column("CURRENT-ASSIGNMENT", 20), Number("TARGET-EPOCH"), new Column("TARGET-ASSIGNMENT", 20)),
            .. If(isMigrating, Column.Fixed("UPGRADED", 0)),
        ];
        var table = new Table(TableLayout.FullyPadded, columns) { StartsWithEmptyLine = true };
        foreach (MemberView member in group.Members.OrderBy(member => member.MemberId, StringComparer.Ordinal))
        {
            table.Add(
            [
                group.Id, member.MemberId, .. If(hasInstances, new Cell(member.InstanceId ?? "", member.InstanceId)), member.Host, member.ClientId, member.Assignment.Count,
                .. If<object?>(isVerbose, member.Epoch, Assignment(member.Assignment), group.AssignmentEpoch, Assignment(member.TargetAssignment)),
                .. If<object?>(isMigrating, [member.IsUpgraded]),
            ]);
        }

        return table;
    }

    private static Table StateOf(GroupSession session, GroupView group, bool isVerbose)
    {
        Column[] columns =
        [
            Name("GROUP"), Coordinator, new Column("ASSIGNMENT-STRATEGY", 20), Column.Fixed("STATE", 20),
            .. If(isVerbose, Number("GROUP-EPOCH"), Column.Fixed("TARGET-ASSIGNMENT-EPOCH", 25)), Number("#MEMBERS"),
        ];
        var table = new Table(TableLayout.Padded, columns) { StartsWithEmptyLine = true };
        table.Add([group.Id, session.CoordinatorOf(group), group.Assignor, group.State, .. If<object?>(isVerbose, group.Epoch, group.AssignmentEpoch), group.Members.Count]);
        return table;
    }
}
