using Compat.Operations.Maintenance;
using Compat.Tools.Framework;

namespace Compat.Tools.Maintenance;

/// <summary>compat apply.</summary>
internal static class ApplyTool
{
    public static Command Declare() => new(
        Dialect.Own,
        "Brings a running cluster's topics, users, ACLs and quotas to what files declare.\n"
            + "PATH is a file or folder as for --from. A declared user loses the rights that the files lack.",
        RunAsync)
    {
        Words = "PATH...",
        LacksStrict = true,
        Options =
        [
            Option.Value("delete-topic", "TOPIC", "also delete this topic, if it exists").Repeated(),
            Option.Value("delete-user", "NAME", "also remove this user's passwords, ACLs and quotas").Repeated(),
            Option.Flag("delete-records", "also change a retention or cleanup policy that then deletes existing records"),
            MaintenanceRun.Throttle(),
            MaintenanceRun.DryRun(),
            .. Connection.OwnCommandOptions(),
        ],
    };

    private static Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        bool hasWork = arguments.Words.Count > 0 || arguments.Count("delete-topic", "delete-user") > 0;
        UsageException.ThrowIf(!hasWork || arguments.Words.Contains(""), "Name a file or folder, as in: compat apply topics.yaml");
        var apply = run.Context.Apply ?? throw new ToolException("apply needs the program compat");
        var options = new ApplyOptions(
            arguments.Words.ConvertAll(run.Files.FullPath), arguments.All("delete-topic"), arguments.All("delete-user"), arguments.Has("delete-records"));
        return MaintenanceRun.ChangeAsync(run, "compat apply", context => apply(context, options));
    }
}
