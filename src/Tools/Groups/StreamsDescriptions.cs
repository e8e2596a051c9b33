using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Tools.Groups.GroupColumns;
using Node = Compat.Wire.Messages.StreamsGroupDescribeResponse.TopologyDescriptionNode;

namespace Compat.Tools.Groups;

/// <summary><c>--describe</c> of kafka-streams-groups.</summary>
internal static class StreamsDescriptions
{
    public static async Task PrintAsync(GroupSession session)
    {
        ParsedArguments arguments = session.Arguments;
        bool isVerbose = arguments.Has("verbose");
        foreach (GroupView group in await session.DescribeAsync())
        {
            if (group.State != "Empty")
            {
                session.PrintStateNote(group);
            }
            else if (arguments.Has("state"))
            {
                session.Run.Out.WriteLine($"\nError: Streams group '{group.Id}' has no active members.");
            }
            else
            {
                // Kafka prints nothing here, which only a script expects.
                if (session.Run.Error.IsTerminal)
                {
                    session.PrintStateNote(group);
                }

                continue;
            }

            session.Run.Print(arguments.Has("state") ? StateOf(session, group, isVerbose) : arguments.Has("members") ? MembersOf(group, isVerbose) : await OffsetsOfAsync(session, group, isVerbose));
        }
    }

    /// <summary>Returns the exit code. Only a broker with a plugin for topology descriptions stores them.</summary>
    public static async Task<int> PrintTopologiesAsync(GroupSession session)
    {
        int exitCode = 0;
        foreach (GroupView group in await session.DescribeAsync())
        {
            var request = new StreamsGroupDescribeRequest { GroupIds = [group.Id], IncludeTopologyDescription = true };
            if ((await session.Client.SendAsync(Destination.Group(group.Id), request)).Groups is [{ TopologyDescription: { } topology }])
            {
                session.Run.Print(TextOf(topology), new() { ["group"] = group.Id, ["topology"] = TextOf(topology) });
            }
            else
            {
                session.PrintError($"No topology description is stored for streams group '{group.Id}'.");
                exitCode = 1;
            }
        }

        return exitCode;
    }

    /// <summary>The layout of Kafka Streams' <c>Topology.describe()</c>.</summary>
    internal static string TextOf(StreamsGroupDescribeResponse.TopologyDescription topology) => "Topologies:\n"
        + string.Concat(topology.Subtopologies.Select(part => $"   Sub-topology: {part.SubtopologyId}\n{TextOf(part.Nodes)}\n"))
        + string.Concat(topology.GlobalStores.Select((store, index) =>
            $"   Sub-topology: {topology.Subtopologies.Count + index} for global store (will not generate tasks)\n{TextOf([store.Source, store.Processor])}\n"));

    private static string TextOf(List<Node> nodes) => string.Concat(nodes.Select(node =>
    {
        const sbyte Source = 1, Sink = 3;
        string next = $"      --> {Listed(node.Successors)}\n";
        string previous = $"      <-- {Listed([.. nodes.Where(other => other.Successors.Contains(node.Name)).Select(other => other.Name)])}\n";
        return node.NodeType switch
        {
            Source => $"    Source: {node.Name} (topics: [{string.Join(", ", node.SourceTopics)}])\n{next}",
            Sink => $"    Sink: {node.Name} (topic: {node.SinkTopic})\n{previous}",
            _ => $"    Processor: {node.Name} (stores: [{string.Join(", ", node.Stores)}])\n{next}{previous}",
        };
    }));

    private static string Listed(List<string> names) => names.Count == 0 ? "none" : string.Join(", ", names);

    private static async Task<Table> OffsetsOfAsync(GroupSession session, GroupView group, bool isVerbose)
    {
        List<TopicPartition> partitions = group.Members.SelectMany(member => member.Assignment).Sorted();
        Dictionary<TopicPartition, OffsetView> offsets = (await session.WithOffsetsAsync([group]))[0].Offsets.ToDictionary(offset => offset.Partition);
        Dictionary<TopicPartition, long> starts = await session.Client.FindOffsetsAsync(partitions, OffsetRequests.Earliest);
        Dictionary<TopicPartition, long> ends = await session.Client.FindOffsetsAsync(partitions, OffsetRequests.Latest);
        var table = new Table(
            isVerbose ? TableLayout.FullyPadded : TableLayout.Padded,
            [Name("GROUP"), Name("TOPIC"), Partition, .. If(isVerbose, Number("CURRENT-OFFSET"), Number("LEADER-EPOCH"), Number("LOG-END-OFFSET")), Number("OFFSET-LAG")]);
        foreach (TopicPartition each in partitions)
        {
            OffsetView? offset = offsets.GetValueOrDefault(each);
            table.Add([group.Id, each.Topic, each.Partition, .. If<object?>(isVerbose, offset?.Offset, offset?.LeaderEpoch, ends.Find(each)), ends.Find(each) - (offset?.Offset ?? starts.Find(each))]);
        }

        return table;
    }

    private static Table MembersOf(GroupView group, bool isVerbose)
    {
        Column[] columns =
        [
            Name("GROUP"), .. If(isVerbose, Column.Fixed("TARGET-ASSIGNMENT-EPOCH", 25), Column.Fixed("TOPOLOGY-EPOCH", 14)), Name("MEMBER"),
            .. If(isVerbose, Name("MEMBER-PROTOCOL"), Number("MEMBER-EPOCH")), Name("PROCESS"), Name("CLIENT-ID"), Name("ASSIGNMENTS"),
        ];
        var table = new Table(TableLayout.Padded, columns);
        foreach (StreamsGroupDescribeResponse.Member member in group.StreamsDetails!.Members.OrderBy(member => member.MemberId, StringComparer.Ordinal))
        {
            table.Add(
            [
                group.Id, .. If<object?>(isVerbose, group.AssignmentEpoch, member.TopologyEpoch), member.MemberId,
                .. If<object?>(isVerbose, member.IsClassic ? GroupView.Classic : GroupView.Streams, member.MemberEpoch), member.ProcessId, member.ClientId,
                TasksOf("", member.Assignment) + (isVerbose ? TasksOf("TARGET-", member.TargetAssignment) : ""),
            ]);
        }

        return table;
    }

    private static string TasksOf(string prefix, StreamsGroupDescribeResponse.Assignment assignment) =>
        TasksOf($"{prefix}ACTIVE", assignment.ActiveTasks) + TasksOf($"{prefix}STANDBY", assignment.StandbyTasks) + TasksOf($"{prefix}WARMUP", assignment.WarmupTasks);

    private static string TasksOf(string role, List<StreamsGroupDescribeResponse.TaskIds> tasks) => tasks.Count == 0
        ? ""
        : $"{role}: {string.Concat(tasks.OrderBy(each => each.SubtopologyId, StringComparer.Ordinal).Select(each => $"{each.SubtopologyId}:[{string.Join(',', each.Partitions.Order())}]; "))}";

    private static Table StateOf(GroupSession session, GroupView group, bool isVerbose)
    {
        var table = new Table(
            TableLayout.Padded,
            [Name("GROUP"), Coordinator, Name("ASSIGNOR"), Column.Fixed("STATE", 25), .. If(isVerbose, Number("GROUP-EPOCH"), Column.Fixed("TARGET-ASSIGNMENT-EPOCH", 25)), Number("#MEMBERS")]);
        table.Add([group.Id, session.CoordinatorOf(group, gap: " "), group.Assignor, group.State, .. If<object?>(isVerbose, group.Epoch, group.AssignmentEpoch), group.Members.Count]);
        return table;
    }
}
