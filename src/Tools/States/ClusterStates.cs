using Compat.Operations.Backup;
using Compat.Operations.Maintenance;
using Compat.Operations.States;
using Compat.Tools.Framework;
using Compat.Tools.Maintenance;

namespace Compat.Tools.States;

/// <summary>compat save and compat restore over Kafka's protocol, for a cluster that is not one process of this machine.</summary>
internal static class ClusterStates
{
    private const string OnlyLocal = "works only for a broker of this machine that runs all nodes in one process";

    /// <summary>The options that only this way uses, so that they select it.</summary>
    public static Option[] Options() => [Connection.CommandConfig(), Connection.CommandProperty(), MaintenanceRun.DryRun()];

    public static bool IsSelected(ParsedArguments arguments) => Options().Any(option => arguments.Has(option.Name));

    /// <summary>Returns the exit code. <paramref name="servers"/> is the address of a broker that was found by its own options.</summary>
    public static Task<int> RunAsync(ToolRun run, StateArguments arguments, string? servers)
    {
        if (servers is null && ClusterOptions.Selection().FirstOrDefault(option => run.Arguments.Has(option.Name)) is { } selector)
        {
            throw new ToolException($"--{selector.Name} selects a broker of this machine. With a login or a dry run, use -b HOST:PORT instead.");
        }

        if (arguments.WithPasswords)
        {
            throw new ToolException($"--with-passwords {OnlyLocal}. Declare the users in a file, and create them with compat apply.");
        }

        if (arguments.AllowsIncomplete || arguments.Action == StateAction.Undo)
        {
            throw new ToolException($"{(arguments.AllowsIncomplete ? "--allow-incomplete" : "--undo")} {OnlyLocal}.");
        }

        if (arguments.Action == StateAction.Save)
        {
            run.InterruptNotice = "compat save: interrupted, so no file was written.";
            return MaintenanceRun.RunAsync(run, "compat save", context => SaveAsync(run, context, arguments), servers, isOutputTaken: arguments.File is null);
        }

        run.InterruptNotice = "compat restore: interrupted. Run the same command again to continue.";
        var restore = run.Context.RestoreCluster ?? throw new ToolException("restore needs the program compat");
        return MaintenanceRun.RunAsync(run, "compat restore", async context => StateTools.ExitCodeOf(run, isPartial: !await restore(context, arguments)), servers);
    }

    private static async Task<int> SaveAsync(ToolRun run, MaintenanceContext context, StateArguments arguments)
    {
        if (context.IsDryRun)
        {
            context.Print($"The plan saves {await new ClusterBackup(context).DescribeAsync()}.");
            return 0;
        }

        string? path = arguments.File is null ? null : run.Files.FullPath(arguments.File);
        using var spool = new SegmentSpool(path ?? Path.Combine(Path.GetTempPath(), "compat-save"));
        SavedState state = await new ClusterBackup(context).CopyAsync(spool);
        long nowMs = run.Time.GetUtcNow().ToUnixTimeMilliseconds();
        string target = "";
        if (path is null)
        {
            StateWriter.Write(state, run.Context.Output, arguments.Compression, nowMs, run.Interrupted);
        }
        else
        {
            target = $" to {arguments.File} ({StateWriter.WriteFile(state, path, nowMs, run.Interrupted)} bytes)";
        }

        context.Print($"Saved {ClusterBackup.Summarize(state)} of the cluster{target}.");
        return 0;
    }
}
