using System.Globalization;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Groups;

/// <summary>One call of a tool for consumer, share or streams groups: its client, the groups that it names and its errors.</summary>
internal sealed class GroupSession(ToolRun run, KafkaClient client, GroupKind kind)
{
    public const string NoBrokers = "Failed to find brokers to send ListGroups";

    public ToolRun Run => run;

    public ParsedArguments Arguments => run.Arguments;

    public KafkaClient Client => client;

    public GroupKind Kind => kind;

    /// <summary>Kafka's tools exit with 0 after the errors that they print themselves.</summary>
    public int ExitCode { get; private set; }

    public static async Task<GroupSession> OpenAsync(ToolRun run, GroupKind kind)
    {
        Dictionary<string, string> properties = run.ClientProperties();
        if (run.Arguments.Has("timeout") || !properties.ContainsKey("default.api.timeout.ms"))
        {
            long timeout = Math.Clamp(run.Arguments.Long("timeout")!.Value, 0, int.MaxValue);
            properties["default.api.timeout.ms"] = timeout.ToString(CultureInfo.InvariantCulture);
            if (JavaText.TryParse(properties.GetValueOrDefault("request.timeout.ms", "")) > timeout)
            {
                properties.Remove("request.timeout.ms");
            }
        }

        return new GroupSession(run, await run.ConnectAsync(properties), kind);
    }

    /// <summary>Reports a failure that ends the tool. Kafka's line includes the class of an exception that reaches it inside another one.</summary>
    public static int ReportFailure(ToolRun run, ToolException error, string type)
    {
        bool isWrapped = error.Error != ErrorCode.None || error.JavaClass is ToolException.NoSuchFile or "java.io.IOException" or IsoTime.ParseException;
        string message = isWrapped ? error.WithClass
            : error.Message == NoBrokers && type != GroupView.Share ? $"java.util.concurrent.ExecutionException: {error.WithClass}"
            : error.Message;
        run.Out.WriteLine($"\nError: Executing {type} group command failed due to {message}");
        run.Error.WriteLine(error.WithClass);
        return type == GroupView.Streams ? 1 : run.LenientExitCode;
    }

    /// <summary>The groups of every type.</summary>
    public static async Task<List<GroupView>> ListAllAsync(KafkaClient client)
    {
        try
        {
            return await client.ListGroupViewsAsync();
        }
        catch (KafkaException e) when (client.Metadata.Brokers.Count == 0 && ToolException.From(e, "findAllBrokers") is { } cause)
        {
            throw new ToolException(NoBrokers, ToolException.Kafka) { Advice = $"Caused by: {cause.WithClass}\n{cause.Advice}".TrimEnd() };
        }
    }

    /// <summary>Kafka's exception for an error of a group.</summary>
    public static ToolException ErrorOf(string id, ErrorCode error, string? message = null) => ToolException.Of(error, error == ErrorCode.GroupAuthorizationFailed
        ? $"FindCoordinator request for groupId `CoordinatorKey(idValue='{id}', type=GROUP)` failed due to authorization failure"
        : message);

    /// <summary>Returns the group, or throws its error.</summary>
    public static GroupView Checked(GroupView group) => group.Error == ErrorCode.None
        ? group
        : throw ErrorOf(group.Id, group.Error, group.ErrorMessage ?? (group.Error == ErrorCode.GroupIdNotFound ? $"Group {group.Id} not found." : null));

    /// <summary>Names the members that keep a group from being reset.</summary>
    public static string MembersOf(GroupView group) => $"Stop the members of '{group.Id}' first:" + string.Concat(group.Members.OrderBy(member => member.MemberId, StringComparer.Ordinal)
        .Select(member => "\n  " + OutputWriter.Escape($"client {member.ClientId} on {member.Host.TrimStart('/')} (member {member.MemberId})")));

    /// <summary>The groups of this kind, in the states that <c>--state</c> selects.</summary>
    public async Task<List<GroupView>> ListAsync()
    {
        string[] states = GroupOptions.Filter(Arguments, "state", kind.States, "state", "states");
        List<GroupView> groups = (await ListAllAsync(client)).FindAll(kind.Includes);

        // Brokers before Kafka 2.6 list no states.
        groups = Arguments.Has("state") && groups.Exists(group => group.State.Length == 0) ? await client.DescribeGroupsAsync(groups) : groups;
        return groups.FindAll(group => GroupOptions.Matches(states, group.State));
    }

    /// <summary>Prints <c>--list</c> for share and streams groups.</summary>
    public async Task PrintListAsync()
    {
        var table = new Table(Arguments.Has("state") ? TableLayout.Padded : TableLayout.List, GroupColumns.Name("GROUP"), new Column("STATE"));
        (await ListAsync()).ForEach(group => table.Add(group.Id, group.State));
        run.Print(table);
    }

    /// <summary>The groups of <c>--group</c> or <c>--all-groups</c>, ordered by id.</summary>
    public async Task<List<GroupView>> SelectAsync() => Arguments.Has("all-groups")
        ? await ListAsync()
        : [.. Arguments.All("group").Distinct().Order(StringComparer.Ordinal).Select(id => GroupView.Named(id, kind.Type))];

    /// <summary>The selected groups with their members. With <paramref name="allowMissing"/>, a group that does not exist has neither state nor members.</summary>
    public async Task<List<GroupView>> DescribeAsync(bool allowMissing = false)
    {
        List<GroupView> groups = await SelectAsync();
        run.Call = $"describe{GroupKind.Title(kind.Type)}Groups(api=FIND_COORDINATOR)";
        groups = await client.DescribeGroupsAsync(groups);

        // A listed group may have been deleted since.
        groups.RemoveAll(group => group.Error == ErrorCode.GroupIdNotFound && Arguments.Has("all-groups"));
        return groups.ConvertAll(group => group.Error == ErrorCode.GroupIdNotFound && allowMissing ? GroupView.Named(group.Id, kind.Type)
            : kind.Includes(Checked(group)) ? group
            : throw new ToolException($"{ToolException.IllegalArgument}: GroupId {group.Id} is not a consumer group ({group.Protocol})."));
    }

    /// <summary>Adds the offsets to the groups. A group that does not exist has none.</summary>
    public async Task<List<GroupView>> WithOffsetsAsync(List<GroupView> groups) =>
        (await client.WithOffsetsAsync(groups)).ConvertAll(group => group.Error == ErrorCode.GroupIdNotFound ? group with { Error = ErrorCode.None } : Checked(group));

    /// <summary>Prints an error after which the tool continues.</summary>
    public void PrintError(string message)
    {
        run.Out.WriteLine($"\nError: {message}");
        NoteFailure();
    }

    public void NoteFailure() => ExitCode = run.LenientExitCode;

    /// <summary>Says on stderr that a group is empty or rebalancing.</summary>
    public void PrintStateNote(GroupView group)
    {
        string subject = $"{GroupKind.Title(kind.Type)} group '{group.Id}'";
        if (group.State is "Empty" or "PreparingRebalance" or "CompletingRebalance" or "Assigning" or "Reconciling")
        {
            run.Error.WriteLine(group.State == "Empty" ? $"\n{subject} has no active members." : $"\nWarning: {subject} is rebalancing.");
        }
    }

    /// <summary>The address and id of a group's coordinator, with <paramref name="gap"/> between them.</summary>
    public Cell CoordinatorOf(GroupView group, string gap = "  ")
    {
        string? address = client.Metadata.Brokers.GetValueOrDefault(group.Coordinator) is { } broker ? $"{broker.Host}:{broker.Port}" : null;
        return new Cell($"{address}{gap}({group.Coordinator})", new Dictionary<string, object?> { ["id"] = group.Coordinator, ["address"] = address });
    }
}
