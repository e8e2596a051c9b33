using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Operations.Offsets;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Groups;

/// <summary><c>--reset-offsets</c> for consumer, share and streams groups.</summary>
internal static class GroupReset
{
    /// <summary>Resets the selected groups and prints their new offsets. Returns the groups that were not refused.</summary>
    public static async Task<List<GroupView>> RunAsync(GroupSession session)
    {
        ParsedArguments arguments = session.Arguments;
        bool hasSeveralGroups = arguments.All("group").Count != 1;
        var scenario = new ResetScenario(session.Run, hasSeveralGroups);
        List<GroupView> groups = (await session.DescribeAsync(allowMissing: true)).FindAll(group => IsInactive(session, group));

        // All offsets are computed first, so that a mistake concerning one group changes no other.
        List<GroupView> planned = [];
        Dictionary<string, List<PartitionReset>> plans = [];
        foreach (GroupView group in await session.WithOffsetsAsync(groups))
        {
            if (await SelectAsync(session, scenario, group) is { } selection)
            {
                await selection.CheckAsync(session.Client);
                List<PartitionReset> offsets =
                    await scenario.ResolveAsync(session.Client, group.Id, selection.Partitions, OffsetsOf(group));
                offsets.ForEach(offset => Explain(session.Run, offset));
                plans[group.Id] = offsets;
                List<OffsetView> moved = offsets.ConvertAll(offset => new OffsetView(offset.Partition, offset.Offset!.Value, Lag: null));
                planned.Add(group with { Offsets = moved });
            }
        }

        if (arguments.Has("execute"))
        {
            foreach (GroupView group in planned)
            {
                await ApplyAsync(session.Client, group, plans[group.Id]);
            }
        }

        Print(session, planned, hasSeveralGroups);
        return planned;
    }

    private static Dictionary<TopicPartition, long> OffsetsOf(GroupView group) =>
        group.Offsets.Where(offset => offset.Offset >= 0).ToDictionary(offset => offset.Partition, offset => offset.Offset);

    private static bool IsInactive(GroupSession session, GroupView group)
    {
        if (group.State is "" or "Empty" or "Dead")
        {
            return true;
        }

        if (group.Type == GroupView.Share)
        {
            throw new UsageException($"Share group '{group.Id}' is not empty.") { Advice = GroupSession.MembersOf(group) };
        }

        session.PrintError($"Assignments can only be reset if the group '{group.Id}' is inactive, but the current state is {group.State}.");
        session.Run.Error.WriteLine(GroupSession.MembersOf(group));
        return false;
    }

    /// <summary>The partitions to reset; null after an error has been printed.</summary>
    private static async Task<TopicSelection?> SelectAsync(GroupSession session, ResetScenario scenario, GroupView group)
    {
        if (scenario.IsFromFile)
        {
            List<TopicPartition> partitions = scenario.PlanOf(group.Id).Keys.Sorted();
            return partitions.Count > 0 ? new TopicSelection(partitions, []) : Refuse($"No reset plan for group {group.Id} found");
        }

        if (session.Arguments.Has(session.Kind.AllTopicsOption))
        {
            return new TopicSelection(StreamsTopics.InputOffsetsOf(group).Select(offset => offset.Partition).Sorted(), []);
        }

        TopicSelection selection = await TopicSelection.ReadAsync(session.Client, session.Arguments.All(session.Kind.TopicOption));
        return group.Type == GroupView.Streams && selection.Partitions.Select(each => each.Topic).Except(group.Offsets.Select(offset => offset.Partition.Topic)).Any()
            ? Refuse($"One or more topics are not part of the group '{group.Id}'.")
            : selection;

        TopicSelection? Refuse(string message)
        {
            session.PrintError(message);
            return null;
        }
    }

    private static void Explain(ToolRun run, PartitionReset offset)
    {
        if (offset.HasNoLaterRecord)
        {
            // An export must stay a valid input of --from-file.
            (run.Arguments.Has("export") ? run.Error : run.Out).WriteLine(
                $"\nWarn: Partition {offset.Partition.Partition} from topic {offset.Partition.Topic} is empty. Falling back to latest known offset.");
        }
        else if (offset.Requested is { } requested && requested != offset.Offset)
        {
            string problem = requested > offset.Offset ? "higher than latest" : "lower than earliest";
            run.Warn($"New offset ({requested}) is {problem} offset for topic partition {offset.Partition}. Value will be set to {offset.Offset}.");
        }
    }

    private static async Task ApplyAsync(KafkaClient client, GroupView group, List<PartitionReset> plan)
    {
        try
        {
            await OffsetReset.ApplyAsync(client, group, plan);
        }
        catch (KafkaException e) when (e.Error != ErrorCode.RequestTimedOut)
        {
            string partitions = string.Join(", ", plan.Select(each => each.Partition));
            string failure = $"Failed altering group offsets for the following partitions: [{partitions}]";
            if (group.Type != GroupView.Share)
            {
                throw new ToolException(failure, JavaText.ExceptionOf(e.Error)) { Advice = $"Cause: {e.Message}" };
            }

            // Kafka's line begins with the broker's message alone.
            string cause = ToolException.From(e)!.Message;
            if (e.Partition is { } partition)
            {
                cause = cause.Replace($"{partition}: ", "", StringComparison.Ordinal);
            }

            throw new ToolException($"{cause} {failure}", JavaText.ExceptionOf(e.Error));
        }
    }

    private static void Print(GroupSession session, List<GroupView> groups, bool hasSeveralGroups)
    {
        if (session.Arguments.Has("export") && !session.Run.IsJson)
        {
            session.Run.Out.WriteLine(string.Concat(
                groups.SelectMany(group => group.Offsets.Select(offset => $"{new PlannedOffset(hasSeveralGroups ? group.Id : null, offset.Partition, offset.Offset)}\n"))));
            return;
        }

        bool isStreams = session.Kind.Type == GroupView.Streams;
        var table = new Table(isStreams ? TableLayout.FullyPadded : TableLayout.Padded, NameColumn("GROUP"), NameColumn("TOPIC"), GroupColumns.Partition, GroupColumns.Number("NEW-OFFSET"))
        {
            StartsWithEmptyLine = true,
        };
        groups.ForEach(group => group.Offsets.ToList().ForEach(offset => table.Add(group.Id, offset.Partition.Topic, offset.Partition.Partition, offset.Offset)));
        session.Run.Print(table);

        Column NameColumn(string header) => isStreams ? Column.Fixed(header, 30) : GroupColumns.Name(header);
    }
}
