using Compat.Client.Admin;
using Compat.Tools.Framework;

namespace Compat.Tools.Groups;

/// <summary>kafka-groups.</summary>
internal static class GroupsTool
{
    private const int Width = 20;

    public static Command Declare() => new(Dialect.Jopt, "Lists groups of every type.", RunAsync)
    {
        Options =
        [
            Connection.BootstrapServer().Required(byParser: true),
            Connection.CommandConfig(),
            Option.Flag("list", "print each group with its type and protocol"),
            Option.Value("group-type", "TYPE", "only groups of this type: classic, consumer, share or streams").Suggests(Types),
            Option.Value("protocol", "NAME", "only groups with this protocol, such as consumer or connect"),
            Option.Flag("consumer", "only groups of consumers, including classic ones").Excludes("group-type", "protocol", "share", "streams"),
            Option.Flag("share", "only share groups").Excludes("group-type", "protocol", "streams"),
            Option.Flag("streams", "only streams groups").Excludes("group-type", "protocol"),
            Option.Output(),
        ],
    };

    private static string[] Types => [GroupView.Classic, GroupView.Consumer, GroupView.Share, GroupView.Streams];

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        UsageException.ThrowIf(!arguments.Has("list"), "Command must include exactly one action: --list.");
        string? type = arguments.Has("share") ? GroupView.Share : arguments.Has("streams") ? GroupView.Streams : arguments.Text("group-type")?.ToLowerInvariant();
        UsageException.ThrowIf(type is not null && !Types.Contains(type), "--group-type must be a valid group type.");
        string? protocol = arguments.Text("protocol");
        List<GroupView> groups;
        try
        {
            groups = await GroupSession.ListAllAsync(await run.ConnectAsync());
        }
        catch (Exception e) when (ToolException.From(e) is { } failure)
        {
            run.Out.WriteLine($"Error while executing groups command : {failure.Message}");
            throw;
        }

        var table = new Table(TableLayout.FullyPadded, new Column("GROUP", Width), new Column("TYPE", Width), Column.Fixed("PROTOCOL", Width));
        groups.RemoveAll(group => (type ?? group.Type) != group.Type || (protocol ?? group.Protocol) != group.Protocol || (arguments.Has("consumer") && !GroupKind.Consumer.Includes(group)));

        // Kafka's rows end with one blank more than its header.
        groups.ForEach(group => table.Add(group.Id, GroupKind.Title(group.Type), new Cell($"{group.Protocol.PadRight(Width)} ", group.Protocol)));
        run.Print(table);
        return 0;
    }
}
